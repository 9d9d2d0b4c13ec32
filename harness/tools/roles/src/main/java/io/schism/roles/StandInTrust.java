package io.schism.roles;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Lets an instance keep its own trust store. Schism ends the instance's TLS, because only the requests show whose lease
 * a key has. In the instance's JVM, a store that trusts etcd's certificate therefore also trusts the authority that
 * stands in for it. Every other store is unchanged, so a wrong one still fails.
 */
final class StandInTrust extends TrustManagerFactorySpi {
    private static final String ALGORITHM = "PKIX";

    private final TrustManagerFactory original;
    private final List<X509Certificate> certificates;

    private StandInTrust(TrustManagerFactory original, List<X509Certificate> certificates) {
        this.original = original;
        this.certificates = certificates;
    }

    /** Installs it in this JVM, given a file with the stand-in authority and then a member's chain. */
    static void install(Path file) throws GeneralSecurityException, IOException {
        try (InputStream pem = Files.newInputStream(file)) {
            List<X509Certificate> certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(pem).stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            Security.insertProviderAt(
                    new StandInProvider(
                            TrustManagerFactory.getInstance(ALGORITHM).getProvider(), certificates),
                    1);
        }
    }

    private static final class StandInProvider extends Provider {
        private static final long serialVersionUID = 1L;

        StandInProvider(Provider original, List<X509Certificate> certificates) {
            super("Schism", "1", "Trusts the stand-in for etcd's authority");
            putService(new Service(this, "TrustManagerFactory", ALGORITHM, StandInTrust.class.getName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                    return new StandInTrust(TrustManagerFactory.getInstance(ALGORITHM, original), certificates);
                }
            });
        }
    }

    @Override
    protected void engineInit(@Nullable KeyStore store) throws KeyStoreException {
        original.init(store);
        X509TrustManager own = (X509TrustManager) original.getTrustManagers()[0];
        if (own.getAcceptedIssuers().length == 0 || !trustsMember(own)) {
            return;
        }
        KeyStore both = KeyStore.getInstance(KeyStore.getDefaultType());
        try {
            both.load(null, null);
        } catch (GeneralSecurityException | IOException e) {
            throw new KeyStoreException(e);
        }
        both.setCertificateEntry("stand-in", certificates.get(0));
        for (X509Certificate authority : own.getAcceptedIssuers()) {
            both.setCertificateEntry("own-" + both.size(), authority);
        }
        original.init(both);
    }

    private boolean trustsMember(X509TrustManager own) {
        try {
            // The JDK names the key exchange of TLS 1.3 so.
            own.checkServerTrusted(certificates.stream().skip(1).toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException untrusted) {
            return false;
        }
    }

    @Override
    protected void engineInit(ManagerFactoryParameters parameters) throws InvalidAlgorithmParameterException {
        original.init(parameters);
    }

    @Override
    protected TrustManager[] engineGetTrustManagers() {
        return original.getTrustManagers();
    }
}
