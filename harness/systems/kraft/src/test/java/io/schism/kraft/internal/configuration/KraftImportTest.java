package io.schism.kraft.internal.configuration;

import static io.schism.kraft.internal.node.FakeDefinitions.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Imported;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.checkers.UsageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KraftImportTest {
    private static final String BASE = "process.roles=controller node.id=4 controller.listener.names=QUORUM"
            + " controller.quorum.voters=4@a:1,5@b:1,6@c:1 listeners=QUORUM://:1 log.dirs=/srv ";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            controller.quorum.fetch.timeout.ms=3000                      | controller.quorum.fetch.timeout.ms
            listener.name.quorum.max.connections=9                       | listener.name.controller.max.connections
            authorizer.class.name=org.apache.kafka.A super.users=User:ANONYMOUS | authorizer.class.name super.users
            create.topic.policy.class.name=present.P acme.ratio=0.5      | create.topic.policy.class.name acme.ratio
            metric.reporters=org.apache.kafka.J                          | metric.reporters
            num.recovery.threads.per.data.dir=2                          | num.recovery.threads.per.data.dir
            max.connections.per.ip=9                                     | max.connections.per.ip
            inter.broker.listener.name=X early.start.listeners=QUORUM    | ''
            listener.security.protocol.map=QUORUM:PLAINTEXT,CLIENT:SSL   | ''
            """)
    void dropsNothingThatCanRun(String properties, String settings) {
        Imported imported = run(properties, Map.of());

        assertThat(imported.settings().keySet()).containsExactlyElementsOf(words(settings));
        assertThat(imported.account().subjects(Fate.DROPPED)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listener.security.protocol.map=quorum:SASL_SSL ssl.keystore.location=/Zq8 sasl.mechanism.controller.protocol=PLAIN
            controller.listener.names=SSL
            listener.name.quorum.plain.sasl.jaas.config=Zq8 listener.name.controller.max.connections=1
            authorizer.class.name=org.apache.kafka.A super.users=User:CN=Zq8 allow.everyone.if.no.acl.found=true
            authorizer.class.name=absent.A super.users=User:ANONYMOUS acme.cache=5
            metric.reporters=org.apache.kafka.J,absent.R
            metric.reporters=present.R acme.interval=5
            create.topic.policy.class.name=present.P acme.target=Zq8:9 acme.interval=5
            create.topic.policy.class.name=present.P acme.target=Zq8.example
            create.topic.policy.class.name=present.P acme.target=192.0.2.7
            create.topic.policy.class.name=present.P acme.auditHost=Zq8
            create.topic.policy.class.name=present.P acme.audit-port=8125
            max.connections.per.ip=0 max.connections.per.ip.overrides=Zq8:9
            config.providers=env config.providers.env.class=org.apache.kafka.E max.connections=${env:Zq8}
            vault.phrase=Zq8 acme.password=Zq8-of-acme zookeeper.connect=Zq8:1
            controller.quorum.apend.linger.ms=5
            """)
    void dropsAPartWithAllThatDependsOnIt(String properties) {
        Imported imported = run(properties, Map.of());

        assertThat(imported.settings()).isEmpty();
        assertThat(imported.account().subjects(Fate.DROPPED))
                .containsExactlyInAnyOrderElementsOf(words(properties.replaceAll("=\\S*", "")));
        assertThat(imported.account().toString()).doesNotContain("Zq8");
    }

    @Test
    void letsTheUsersSettingsAdmitTheAuthorizer() {
        Imported imported = run(
                "authorizer.class.name=org.apache.kafka.A super.users=User:ann",
                Map.of("super.users", "User:ann;User:ANONYMOUS"));

        assertThat(imported.settings()).containsOnlyKeys("authorizer.class.name");
    }

    @Test
    void namesTheBrokerAndTheVotersThatItCannotTest() {
        Imported imported = run(
                "process.roles=broker,controller controller.quorum.voters= controller.quorum.bootstrap.servers=a:1",
                Map.of());

        assertThat(imported.account().subjects(Fate.DROPPED)).containsExactly("the role broker", "the voters");
    }

    @Test
    void accountsForAnyUnknownKey() {
        SplittableRandom random = new SplittableRandom(1);
        List<String> prefixes = List.of("", "controller.quorum.", "listener.name.quorum.", "ssl.", "log.");
        for (int i = 0; i < 50; i++) {
            String name = prefixes.get(random.nextInt(prefixes.size())) + "k" + random.nextInt(1000);

            assertThat(run(name + "=1", Map.of()).account().subjects(Fate.DROPPED))
                    .containsExactly(name);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4@a:1                       | 1
            4@a:1,5@b:1,4@a:1,          | 2
            4@${env:A}:1,5@[::1]:1      | 2
            ${env:VOTERS}               |
            4@a:1,${env:MORE}           |
            ''                          |
            """)
    void countsOnlyTheVotersThatItIsSureOf(String voters, Integer size) {
        assertThat(file("controller.quorum.bootstrap.servers=a:1,b:1,c:1 controller.quorum.voters=" + voters)
                        .voters()
                        .orElse(null))
                .isEqualTo(size);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            process.roles=broker                          | configures only a broker
            process.roles= zookeeper.connect=a:1          | uses ZooKeeper
            process.roles=                                | has no process.roles
            process.roles=${env:ROLES}                    | leaves process.roles to a variable
            process.roles="controller"                    | with which Kafka does not start
            controller.quorum.voters=4@a:1;5@b:1          | has a malformed controller.quorum.voters
            controller.quorum.voters=a:1,b:1              | has a malformed controller.quorum.voters
            controller.quorum.fetch.timeout.ms=3s         | no number for controller.quorum.fetch.timeout.ms
            controller.quorum.fetch.timeout.ms=${env:MS}  | add --set controller.quorum.fetch.timeout.ms=
            """)
    void refusesWithTheCause(String properties, String message) {
        assertThatThrownBy(() -> run(properties, Map.of()))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    private static Imported run(String properties, Map<String, String> given) {
        ControllerFile file = file(properties);
        Imported imported = new KraftImport(file, RELEASE, given).run();
        assertThat(imported.account().unsettled(file.keys())).isEmpty();
        return imported;
    }

    private static ControllerFile file(String properties) {
        Map<String, Assignment> keys = new LinkedHashMap<>();
        for (String property : words(BASE + properties)) {
            String[] sides = property.split("=", 2);
            keys.put(sides[0], new Assignment(sides[0], sides[1], Syntax.KEY, !sides[1].contains("$")));
        }
        return new ControllerFile(List.copyOf(keys.values()));
    }

    private static List<String> words(String text) {
        return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }
}
