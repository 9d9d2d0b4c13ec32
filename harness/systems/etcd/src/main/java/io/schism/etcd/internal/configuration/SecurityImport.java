package io.schism.etcd.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.etcd.internal.configuration.MemberFlags.Flag;
import io.schism.etcd.spi.settings.EtcdSettings;
import io.schism.nemesis.plan.Parameter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Gives a run the TLS and the tokens of a member's configuration, with keys of its own. Not thread-safe. */
final class SecurityImport {

    private static final Pattern CERTIFICATES =
            Pattern.compile(".*(cert|key|ca|crl)-file|.*client-cert-auth|.*auto-tls|.*-allowed-(cn|hostname)");

    private static final String TOKEN = "auth-token";
    private static final String SIMPLE_TTL = "auth-token-ttl";

    /** etcd's default for either kind of token. */
    private static final String DEFAULT_TTL = "5m";

    private static final String PLAIN = "lock-step runs without TLS and users";
    private static final String EQUIVALENT = "equivalent certificates and keys of the run";

    private final Server server;
    private final Map<String, Flag> flags;
    private final Map<String, String> given;
    private final boolean lockStep;
    private final KeyAccount account;
    private final Map<String, String> settings = new LinkedHashMap<>();

    private SecurityImport(
            Server server, Map<String, Flag> flags, Map<String, String> given, boolean lockStep, KeyAccount account) {
        this.server = server;
        this.flags = flags;
        this.given = given;
        this.lockStep = lockStep;
        this.account = account;
    }

    /** Returns the settings, and gives a fate to the keys that they stand for. */
    static Map<String, String> of(
            Server server, Map<String, Flag> flags, Map<String, String> given, boolean lockStep, KeyAccount account) {
        SecurityImport security = new SecurityImport(server, flags, given, lockStep, account);
        if (!lockStep && !given.containsKey(EtcdSettings.TLS.name())) {
            security.secureConnections();
        }
        flags.values().stream()
                .filter(flag -> CERTIFICATES.matcher(flag.name()).matches())
                .forEach(security::replaceCertificate);
        security.authenticate();
        return security.settings;
    }

    /** The entry points of some images enable authentication if they get a password for root. */
    static boolean isRootPassword(Flag flag) {
        return flag.name().equals("root-password");
    }

    private void replaceCertificate(Flag flag) {
        String name = flag.name();
        boolean overridden = given.containsKey(EtcdSettings.TLS.name())
                || (name.startsWith("peer-") && given.containsKey(EtcdSettings.PEER_TLS.name()));
        if (lockStep || overridden) {
            account.drop(flag.source(), lockStep ? PLAIN : EtcdImport.OVERRIDDEN);
        } else if (isUnknownSwitch(flag)) {
            account.drop(flag.source(), "the file leaves the value to a variable; give it with --set tls");
        } else if (!(name.startsWith("peer-") ? encryptsPeers() : encryptsClients())) {
            account.ignore(flag.source(), "those connections have no TLS");
        } else if (name.endsWith("crl-file")) {
            account.drop(flag.source(), "the run revokes no certificate");
        } else {
            account.replace(flag.source(), EQUIVALENT);
            if (name.contains("-allowed-")) {
                settings.put("etcd." + name, name.endsWith("-cn") ? "member" : "localhost");
            }
        }
    }

    /** No flag enables authentication, but nobody configures JWTs or a password without it. */
    private void authenticate() {
        Optional<Flag> password =
                flags.values().stream().filter(SecurityImport::isRootPassword).findFirst();
        Optional<Flag> jwt = find(TOKEN).filter(flag -> flag.value().startsWith("jwt"));
        String chosen = given.get(EtcdSettings.AUTH.name());
        if (lockStep || "off".equals(chosen)) {
            Stream.concat(password.stream(), jwt.stream())
                    .forEach(flag -> account.drop(flag.source(), lockStep ? PLAIN : EtcdImport.OVERRIDDEN));
            return;
        }
        if (password.isEmpty() && jwt.isEmpty() && chosen == null) {
            return;
        }
        settings.put(EtcdSettings.AUTH.name(), "on");
        settings.put(EtcdSettings.BCRYPT_COST, EtcdSettings.AS_RELEASED);
        password.ifPresent(flag -> account.replace(flag.source(), "users of the run"));
        String kind = jwt.isPresent() ? "jwt" : "simple";
        if (!given.getOrDefault(EtcdSettings.TOKENS.name(), kind).equals(kind)) {
            Stream.concat(find(TOKEN).stream(), find(SIMPLE_TTL).stream())
                    .forEach(flag -> account.drop(flag.source(), EtcdImport.OVERRIDDEN));
            return;
        }
        settings.put(EtcdSettings.TOKENS.name(), kind);
        settings.put(EtcdSettings.TOKEN_TTL.name(), DEFAULT_TTL);
        jwt.ifPresentOrElse(this::keepJwt, this::keepSimpleTokens);
    }

    private void keepJwt(Flag token) {
        Map<String, String> options = new LinkedHashMap<>();
        Stream.of(token.value().split(",", -1))
                .map(option -> option.split("=", 2))
                .filter(sides -> sides.length == 2)
                .forEach(sides -> options.put(sides[0], sides[1]));
        String method = options.getOrDefault("sign-method", "");
        String ttl = options.getOrDefault("ttl", DEFAULT_TTL);
        boolean sameMethod = keep(EtcdSettings.SIGN_METHOD, method, token, "sign-method");
        boolean sameTtl = keep(EtcdSettings.TOKEN_TTL, ttl, token, "ttl");
        if (!options.containsKey("priv-key")) {
            account.drop(token.source(), "it has no priv-key, but the run's members must issue tokens");
        } else if (sameMethod && sameTtl) {
            account.replace(
                    token.source(), "JWTs with " + method + " and ttl=" + ttl + ", signed with a key of the run");
        }
        find(SIMPLE_TTL).ifPresent(flag -> account.ignore(flag.source(), "it applies only to simple tokens"));
    }

    private void keepSimpleTokens() {
        find(TOKEN).ifPresent(flag -> {
            if (flag.value().equals("simple")) {
                account.take(flag.source(), TOKEN, flag.value());
            } else {
                account.drop(flag.source(), "the run has simple tokens");
            }
        });
        find(SIMPLE_TTL).ifPresent(flag -> {
            String ttl = flag.value().equals("0") ? DEFAULT_TTL : flag.value() + "s";
            if (keep(EtcdSettings.TOKEN_TTL, ttl, flag, "lifetime")) {
                account.take(flag.source(), SIMPLE_TTL, flag.value());
            }
        });
    }

    /** Returns whether the run has a property of the user's tokens. If not, it drops the flag. */
    private boolean keep(Parameter<?> setting, String value, Flag flag, String property) {
        if (given.containsKey(setting.name())) {
            account.drop(flag.source(), "--set overrides its " + property);
        } else if (setting.accepts(value)) {
            settings.put(setting.name(), value);
            return true;
        } else {
            account.drop(flag.source(), "the run needs a " + property + " that is " + setting.range());
        }
        return false;
    }

    /** The products that embed etcd all give it mutual TLS. */
    private void secureConnections() {
        boolean product = server.reader() == Reader.PRODUCT;
        if (product) {
            account.note(
                    Fate.REPLACED,
                    "the mutual TLS of " + server.deployment().orElseThrow().id(),
                    EQUIVALENT);
        }
        boolean clients = encryptsClients();
        boolean peers = encryptsPeers();
        // With a trusted CA, etcd demands a certificate even without client-cert-auth.
        boolean mutual = product || isOn("client-cert-auth") || isOn("trusted-ca-file");
        boolean auto = isOn("peer-auto-tls") && !isOn("peer-cert-file");
        if (clients) {
            settings.put(EtcdSettings.TLS.name(), mutual ? "mutual" : "server");
        }
        if (peers != clients || (peers && auto)) {
            settings.put(EtcdSettings.PEER_TLS.name(), !peers ? "none" : auto ? "auto" : "mutual");
        }
    }

    private boolean encryptsClients() {
        return server.reader() == Reader.PRODUCT || isEncrypted("listen-client-urls", "cert-file", "auto-tls");
    }

    private boolean encryptsPeers() {
        return server.reader() == Reader.PRODUCT || isEncrypted("listen-peer-urls", "peer-cert-file", "peer-auto-tls");
    }

    /** The scheme decides, as it does for etcd. Without one, the certificate does. */
    private boolean isEncrypted(String urls, String certificate, String automatic) {
        String listed = find(urls).map(Flag::value).orElse("");
        return listed.contains("https://") || (!listed.contains("http://") && (isOn(certificate) || isOn(automatic)));
    }

    private boolean isOn(String name) {
        return find(name).filter(flag -> flag.isOn() && !isUnknownSwitch(flag)).isPresent();
    }

    /** A variable in the place of a path still shows that there is a file, but one for a switch shows nothing. */
    private static boolean isUnknownSwitch(Flag flag) {
        return !flag.source().resolved() && flag.name().matches(".*(client-cert-auth|auto-tls)");
    }

    private Optional<Flag> find(String name) {
        return Optional.ofNullable(flags.get(name));
    }
}
