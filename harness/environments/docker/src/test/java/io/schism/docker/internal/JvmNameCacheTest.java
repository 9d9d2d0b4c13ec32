package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.NameCache;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JvmNameCacheTest {
    private static final String SECURITY = "/jdk/conf/security/java.security";

    private final Map<String, String> files =
            new HashMap<>(Map.of(SECURITY, "#networkaddress.cache.ttl=-1\nnetworkaddress.cache.negative.ttl=10\n"));

    private String library = "/jdk/lib/server/libjvm.so";
    private List<String> environment = List.of();

    @Test
    void hasTheDocumentedDefaults() {
        assertThat(of()).isEqualTo(seconds(30, 10));

        files.clear();
        assertThat(of()).isEqualTo(seconds(30, 10));
    }

    @Test
    void prefersSecurityPropertiesToSystemProperties() {
        assertThat(of("-Dsun.net.inetaddr.ttl=5", "-Dsun.net.inetaddr.negative.ttl=1"))
                .isEqualTo(seconds(5, 10));
    }

    @Test
    void ignoresSecurityPropertyOnTheCommandLineAsTheJvmDoes() {
        assertThat(of("-Dnetworkaddress.cache.ttl=1")).isEqualTo(seconds(30, 10));
    }

    @Test
    void readsFileThatExtendsOrReplacesTheJdks() {
        files.put("/etc/dns.security", "networkaddress.cache.ttl = 2");

        assertThat(of("-Djava.security.properties=/etc/dns.security")).isEqualTo(seconds(2, 10));
        assertThat(of("-Djava.security.properties==file:///etc/dns.security")).isEqualTo(seconds(2, 0));
    }

    @Test
    void readsOptionsFromVariablesInTheOrderOfTheJvm() {
        environment = List.of("JAVA_TOOL_OPTIONS=-Xmx1g -Dsun.net.inetaddr.ttl=7", "OTHER=-Dsun.net.inetaddr.ttl=1");

        assertThat(of()).isEqualTo(seconds(7, 10));
        assertThat(of("-Dsun.net.inetaddr.ttl=8")).isEqualTo(seconds(8, 10));
    }

    @Test
    void findsTheFileOfJava8() {
        library = "/usr/lib/jvm/8/jre/lib/amd64/server/libjvm.so";
        files.put("/usr/lib/jvm/8/jre/lib/security/java.security", "networkaddress.cache.negative.ttl=3");

        assertThat(of()).isEqualTo(seconds(30, 3));
    }

    @Test
    void cachesForeverWithNegativeTimeOrSecurityManager() {
        assertThat(of("-Dsun.net.inetaddr.ttl=-1").addresses()).isEqualTo(NameCache.FOREVER);
        assertThat(of("-Djava.security.manager").addresses()).isEqualTo(NameCache.FOREVER);
        assertThat(of("-Djava.security.manager=allow", "-Dsun.net.inetaddr.ttl=soon"))
                .isEqualTo(seconds(30, 10));
    }

    private NameCache of(String... options) {
        return JvmNameCache.of(
                List.of(options), environment, Optional.of(library), file -> Optional.ofNullable(files.get(file)));
    }

    private static NameCache seconds(int addresses, int failures) {
        return new NameCache(Duration.ofSeconds(addresses), Duration.ofSeconds(failures));
    }
}
