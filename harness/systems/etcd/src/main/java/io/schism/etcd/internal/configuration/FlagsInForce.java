package io.schism.etcd.internal.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Reader;
import io.schism.api.spi.system.ConfigurationImport.Server;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount;
import io.schism.checkers.UsageException;
import io.schism.etcd.internal.configuration.MemberFlags.Flag;
import io.schism.etcd.spi.server.EtcdVersion;
import io.schism.etcd.spi.settings.EtcdFlags;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which keys of a member's configuration a version of etcd reads, and accounts for those that it does not. */
final class FlagsInForce {

    /** The variables that Go's runtime and libraries read. */
    private static final Pattern OF_RUNTIME = Pattern.compile(
            "GO(MAXPROCS|GC|MEMLIMIT|DEBUG|TRACEBACK|FAIL_\\w+)|GRPC_\\w+"
                    + "|LD_PRELOAD|(?i:(https?|no)_proxy)|SSL_CERT_(FILE|DIR)|(ETCD|BBOLT)_VERIFY|ETCD_UNSUPPORTED_ARCH");

    /** The flags that every version has, even if its help lacks them. */
    private static final Set<String> ALWAYS =
            Set.of("heartbeat-interval", "election-timeout", "snapshot-count", "pre-vote", "unsafe-no-fsync");

    private final Server server;
    private final EtcdVersion version;
    private final Set<String> documented;
    private final KeyAccount account;
    private final Map<String, Flag> flags;

    /** Whether etcd reads its own file. The keys of its container or unit may stand among those of that file. */
    private final boolean ownFile;

    private FlagsInForce(Server server, EtcdVersion version, Set<String> documented, KeyAccount account) {
        this.server = server;
        this.version = version;
        this.documented = documented;
        this.account = account;
        flags = MemberFlags.of(server);
        ownFile = flags.values().stream()
                .anyMatch(flag -> flag.source().syntax() == Syntax.KEY && flag.isMeantForEtcd() && isKnown(flag));
    }

    /**
     * Returns the flags that take effect, by name.
     *
     * @param documented the flags that the version has
     * @throws UsageException if etcd would not start; the message continues a sentence about the file
     */
    static Map<String, Flag> of(Server server, EtcdVersion version, Set<String> documented, KeyAccount account) {
        FlagsInForce reading = new FlagsInForce(server, version, documented, account);
        server.keys().forEach(reading::accountIfUnread);
        reading.flags.values().removeIf(flag -> !reading.reaches(flag));
        return reading.flags;
    }

    /**
     * Returns the flags of a help, and those for a server's variables and keys that the program has although its help
     * omits them.
     *
     * @param rejected selects the flags that the program rejects
     */
    static Set<String> withUndocumented(Set<String> help, Server server, UnaryOperator<List<String>> rejected) {
        // Every type of value takes 0, and the user's may be a secret. Without a dash, as --version=0, it may start
        // etcd.
        Stream<String> undocumented = MemberFlags.of(server).values().stream()
                .filter(flag -> flag.source().syntax() != Syntax.FLAG && flag.isMeantForEtcd())
                .map(Flag::name)
                .filter(name -> name.contains("-") && !name.equals("config-file"))
                .filter(name -> !help.contains(name) && !ALWAYS.contains(name))
                .filter(name -> server.reader() == Reader.SERVER
                        && rejected.apply(List.of("--" + name + "=0")).isEmpty());
        return Stream.concat(help.stream(), undocumented).collect(Collectors.toSet());
    }

    private void accountIfUnread(Assignment key) {
        Optional<Flag> flag = MemberFlags.flag(key, server.reader());
        if (key.syntax() == Syntax.UNEXPORTED) {
            account.ignore(key, "not exported, so etcd does not see it");
        } else if (OF_RUNTIME.matcher(key.name()).matches()) {
            account.drop(key, "only etcd's own settings are passed on");
        } else if (flag.filter(this::reaches).isPresent()) {
            accountIfReplaced(flag.get());
        } else if (server.reader() == Reader.SERVER
                && (MemberFlags.isMeantForEtcd(key) || (ownFile && key.name().matches("[a-z0-9]+")))) {
            account.ignore(key, "etcd " + version.text() + " does not read it");
        } else if (flag.filter(Flag::isMeantForEtcd).isPresent()) {
            account.drop(key, "no setting of etcd " + version.text());
        }
    }

    private void accountIfReplaced(Flag flag) {
        Assignment key = flag.source();
        Flag winner = flags.get(flag.name());
        if (winner == null) {
            account.ignore(key, "empty");
        } else if (winner.source().syntax() == key.syntax()
                && winner.source().name().equals(key.name())) {
            if (MemberFlags.hasUnit(winner, server.reader())) {
                throw new UsageException("has " + key.name() + ": " + key.value()
                        + ", with which etcd does not start; write a number of nanoseconds without a unit");
            }
        } else if (server.reader() == Reader.SERVER
                && key.syntax() == Syntax.VARIABLE
                && winner.source().syntax() == Syntax.FLAG) {
            // An empty value may stand for a variable that is passed through only if it is set.
            if (!key.value().isEmpty()) {
                throw new UsageException("has both --" + flag.name() + " and " + key.name()
                        + ", with which etcd does not start; remove one");
            }
            account.drop(key, "a flag shadows it, so etcd does not start if it is set");
        } else if (flag.isMeantForEtcd()) {
            account.ignore(key, winner.source().name() + " overrides it");
        }
    }

    /** etcd ignores the variables and keys that it does not know, but not the flags. */
    private boolean reaches(Flag flag) {
        return isKnown(flag)
                || SecurityImport.isRootPassword(flag)
                || (flag.source().syntax() == Syntax.FLAG && server.reader() != Reader.PRODUCT);
    }

    private boolean isKnown(Flag flag) {
        String name = flag.name();
        if (name.equals(MemberFlags.CATCH_UP) && !version.atLeast(3, 6)) {
            // Its file has had the key for longer than its command line the flag, which the help lacks.
            return EtcdFlags.hasCatchUpEntries(version);
        }
        return documented.contains(name)
                || ALWAYS.contains(name)
                || (flag.source().syntax() == Syntax.FLAG && documented.contains(translated(name)));
    }

    private String translated(String name) {
        return EtcdFlags.translate(version, "--" + name).substring(2).split("=", 2)[0];
    }
}
