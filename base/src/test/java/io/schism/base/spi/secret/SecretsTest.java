package io.schism.base.spi.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.core.io.JsonStringEncoder;

/** The secrets of a process are never forgotten, so each test has values that no other test of the module uses. */
class SecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            password         | zq1 zq2                                      | ***
            raft.tls.keyPass | zq1                                          | ***
            PGPASSWORD       | zq1                                          | ***
            aws.accessKey    | /Zq1/zq+2=                                   | ***
            flag             | --max-wals=3 --api-token=zq1 --v             | --max-wals=3 --api-token=*** --v
            command          | run --requirepass 'zq1 zq2' -Ddb.secret=zq3  | run --requirepass '***' -Ddb.secret=***
            client           | ./c -a zq1 --auth=zq2 --user me:zq3          | ./c -a *** --auth=*** --user me:***
            client           | env TOKEN=zq1 ./c -u me:zq2                  | env TOKEN=*** ./c -u me:***
            url              | redis://:z@q1@host:1,redis://me:zq2@host:2   | redis://:***@host:1,redis://me:***@host:2
            url              | https://host/p?a=1&access_token=zq1&b=2      | https://host/p?a=1&access_token=***&b=2
            url              | Server=host;Pwd=zq1;Port=1                   | Server=host;Pwd=***;Port=1
            dsn              | root:zq1@tcp(host:3306)/db                   | root:***@tcp(host:3306)/db
            header           | Authorization: Bearer zq1                    | Authorization: Bearer ***
            """)
    void sealsSecretsAndRevealsThemUnchanged(String name, String value, String anonymous) {
        String sealed = Secrets.seal(name, value);

        assertThat(Secrets.anonymize(sealed)).isEqualTo(anonymous);
        assertThat(Secrets.seal(name, sealed)).isEqualTo(sealed);
        assertThat(Secrets.reveal(sealed)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            auth        | on
            auth        | true
            auth        | scram-sha-256
            keys        | 12
            private-key | certs/node.pem
            client      | ./c -a 127.0.0.1:6379 -a db.example.com:1 -a localhost -a http://host
            key         | registry
            bypass      | cache
            private-key | /etc/tls/node.pem
            password    | /run/secrets/db
            flag        | --initial-cluster-token=blue --auth-token=simple --auth-token-ttl=30 --key-file=node.key
            flag        | --auth-token jwt,pub-key=a.pub,priv-key=a.key,sign-method=RS256 --client-cert-auth=true
            command     | server -a 0.0.0.0 --password-file pw.txt --user 1000:1000 --no-auth --port 1
            url         | http://me@host:2379/a@b,http://host:1/c@d
            """)
    void leavesWhatOnlyLooksSecret(String name, String value) {
        assertThat(Secrets.seal(name, value)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ./c -pZa1                                  | ./c
            ./c --dsn=scott/Za2@db --user me:Za3secret | ./c
            python3 dir/c.py Za4 d.py                  | python3 dir/c.py
            java -jar c.jar  {"password":"Za5"}        | java -jar c.jar
            env ANY=Za6.py ./c                         | env
            """)
    void keepsOnlyTheNameOfAProgram(String command, String name) {
        String sealed = Secrets.sealGiven("client", command);

        assertThat(Secrets.anonymize(sealed)).matches(name + " \\[\\p{XDigit}{8}]");
        assertThat(Secrets.sealGiven("program", sealed)).isEqualTo(sealed);
        assertThat(Secrets.reveal(sealed)).isEqualTo(command);
        assertThat(Secrets.originals(Secrets.anonymize(sealed)))
                .as("the name that baselines may have")
                .contains(Secrets.anonymize(Secrets.seal("client", command)));
    }

    @Test
    void digestsArgumentsWithoutTheirKnownSecretsAndLeavesTheirWordsInData() {
        List<String> names = Stream.of(
                        "./c --password=Zb1 linearizable", "./c --password=Zb2 linearizable", "./c linearizable")
                .map(command -> Secrets.anonymize(Secrets.sealGiven("client", command)))
                .toList();

        assertThat(names.get(0)).isEqualTo(names.get(1)).isNotEqualTo(names.get(2));
        assertThat(Secrets.mask("linearizable")).isEqualTo("linearizable");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            no postgres://k3s:Zc1@db:5432/k3s; stop      | no postgres://k3s:***@db:5432/k3s; stop
            redis://:Zc/2@x@host and amqp://a@b:1234@c   | redis://:***@host and amqp://a@b:***@c
            jdbc:mysql://db:1/a?user=me&password=Zc3&b=2 | jdbc:mysql://db:1/a?user=me&password=***&b=2
            > Authorization: Basic WmM0                  | > Authorization: ***
            proxy-authorization:Digest a="1", b="Zc5"    | proxy-authorization:***
            {"Authorization": "Bearer Zc6"}              | {"Authorization": ***
            [('authorization', 'Zc7')]                   | [('authorization', ***
            HTTP_AUTHORIZATION=Token Zc8                 | HTTP_AUTHORIZATION=***
            {"url":"http://n1:2379","by":"a@b"}          | {"url":"http://n1:2379","by":"a@b"}
            db://me:${SCHISM_SECRET_URL_PASSWORD}@host   | db://me:${SCHISM_SECRET_URL_PASSWORD}@host
            Authorization failed: no such topic          | Authorization failed: no such topic
            """)
    void hidesCredentialsByTheirPlaceButNotInData(String text, String message) {
        assertThat(Secrets.maskMessage(text)).isEqualTo(message);
        assertThat(Secrets.blankProse(text).replaceAll("\\*+", "***")).isEqualTo(message);
        assertThat(Secrets.blankProse(text)).hasSameSizeAs(text);
        assertThat(Secrets.mask(text)).isEqualTo(text);
    }

    @Test
    void sealsACommandLineWhoseOptionsAndValuesAreApart() {
        List<String> sealed = Secrets.sealCommand(List.of(
                "test",
                "--set",
                "pwd=zq1",
                "--client=./c -a zq2",
                "--arg",
                "--token",
                "--arg=zq3",
                "--password",
                "zq4",
                "--set"));

        assertThat(Secrets.anonymize(String.join(" ", sealed)))
                .isEqualTo("test --set pwd=*** --client=./c [f73a0e14] --arg --token --arg=*** --password *** --set");
    }

    @Test
    void keepsTwoValuesOfOneNameApart() {
        assertThat(List.of(Secrets.seal("twin-token", "zq1"), Secrets.seal("twin-token", "zq2")))
                .containsExactly("${SCHISM_SECRET_TWIN_TOKEN}", "${SCHISM_SECRET_TWIN_TOKEN_2}");
    }

    @Test
    void namesAMissingSecretAndReadsNoOtherVariable() {
        assertThat(Secrets.missing(Map.of("flag", "--token=${SCHISM_SECRET_ABSENT}")))
                .hasValueSatisfying(line -> assertThat(line).contains("setting flag", "SCHISM_SECRET_ABSENT"));
        assertThat(Secrets.reveal("${PATH}")).isEqualTo("${PATH}");
    }

    @Test
    void masksAnOrdinaryValueOnlyWhereItIsPresentedAsASecret() {
        Secrets.watch(Map.of("PIN_PASSWORD", "4711", "WORD_PASSWORD", "leader"));
        String innocent = "{\"value\":4711,\"token\":4711,\"key\":\"4711\",\"fault\":\"kill:one@leader\"} leader is n1";

        assertThat(Secrets.mask(innocent)).isEqualTo(innocent);
        assertThat(Secrets.blank("password=4711 {\"auth\":\"leader\"} redis://me:4711@host"))
                .isEqualTo("password=**** {\"auth\":\"******\"} redis://me:****@host");
    }

    @Test
    void masksALongWordAnywhereInProse() {
        Secrets.watch(Map.of("LONG_WORD_PASSWORD", "changeme"));

        assertThat(Secrets.blankProse("bad login me/changeme, exchangemeter"))
                .isEqualTo("bad login me/********, exchangemeter");
        assertThat(Secrets.blank("[--password, changeme] password = changeme {\"node\":\"changeme\"}"))
                .isEqualTo("[--password, ********] password = ******** {\"node\":\"changeme\"}");
    }

    @Test
    void revealsNoSecretThatIsOnlyWatched() {
        Secrets.watch(Map.of("CI_JOB_TOKEN", "Jt5-of-the-user"));
        Map<String, String> stored = Secrets.seal(Map.of("password", "${SCHISM_SECRET_CI_JOB_TOKEN}", "note", "Jt5…"));

        assertThat(Secrets.missing(stored)).isPresent();
        assertThat(stored.values()).map(Secrets::reveal).noneMatch(value -> value.contains("of-the-user"));
        assertThat(Secrets.blank("Jt5-of-the-user")).isEqualTo("*".repeat(15));
    }

    @Test
    void revealsARepeatedSecretAsItWasWritten() {
        Secrets.watch(Map.of("REPEATED_PASSWORD", "Rp6@twice"));

        for (String setting : List.of("login Rp6@twice", "login Rp6%40twice")) {
            String sealed = Secrets.seal("note", setting);
            assertThat(sealed).doesNotContain("Rp6");
            assertThat(Secrets.reveal(sealed)).isEqualTo(setting);
        }
    }

    @Test
    void takesNoDirectoryForAPassword(@TempDir Path parent) throws IOException {
        String directory = Files.createDirectory(parent.resolve("my job@2")).toString();
        Secrets.watch(Map.of("PWD", "/removed/directory", "STORE_CREDENTIALS", directory));

        assertThat(Secrets.mask("/removed/directory " + directory)).isEqualTo("/removed/directory " + directory);
    }

    @Test
    void masksLongKeysThatStartAlike() {
        byte[] bytes = new byte[6000];
        new Random(3).nextBytes(bytes);
        String start = Base64.getMimeEncoder().encodeToString(bytes);
        Secrets.watch(Map.of("ONE_PRIVATE_KEY", start + "one", "TWO_PRIVATE_KEY", start + "two"));

        assertThat(Secrets.mask(json(start + "two " + start + "one")))
                .isEqualTo(json("${SCHISM_SECRET_TWO_PRIVATE_KEY} ${SCHISM_SECRET_ONE_PRIVATE_KEY}"));
    }

    @Test
    void masksWhatIsLeftOfASecretInAShortenedText() {
        Secrets.watch(Map.of("CUT_PASSWORD", "Wv8-long-enough"));

        assertThat(Secrets.blank("returned Wv8-lo…")).isEqualTo("returned ******…");
        String far = " ".repeat(50_000);
        assertThat(Secrets.blank(far + "Wv8-lo…" + far + "a… Wv8%2Dl… Wv8…" + far))
                .isEqualTo(far + "******…" + far + "a… *******… ***…" + far);
    }

    @Test
    void leavesThePathOfAFileThatIsNamedLikeASecret(@TempDir Path directory) throws IOException {
        String path = Files.createDirectory(directory.resolve("project42")) + "/runs/new";
        Secrets.watch(Map.of("PATH_PASSWORD", "project42"));

        assertThat(Secrets.blank(path + " project42")).isEqualTo(path + " *********");
    }

    @Test
    void masksEveryEncodingOfRandomSecretsAndKeepsJsonIntact() {
        String alphabet = "abcXYZ019 \"'\\/&<>%+=$@:*_\t\u00e9\u20ac";
        Random random = new Random(12);
        for (int i = 0; i < 100; i++) {
            StringBuilder drawn = new StringBuilder();
            random.ints(6, 0, alphabet.length()).forEach(index -> drawn.append(alphabet.charAt(index)));
            String secret = drawn.insert(random.nextInt(7), "Zq" + i + "Q").toString();
            String reference = Secrets.seal("random" + i + "-token", secret);

            for (String echo : List.of(
                    secret,
                    URLEncoder.encode(secret, StandardCharsets.UTF_8),
                    secret.replace("&", "&amp;").replace("<", "&lt;").replace("'", "&#39;"),
                    secret.replace("&", "&amp;amp;").replace("<", "\\&lt;").replace("@", "\\@\u200b"),
                    secret.replace("'", "'\\''"),
                    new String(secret.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))) {
                assertThat(Secrets.mask("(" + echo + ")")).as(secret).isEqualTo("(" + reference + ")");
            }
            assertThat(Secrets.mask(json(secret))).as(secret).isEqualTo(json(reference));
            assertThat(Secrets.mask(json(json(secret)))).as(secret).isEqualTo(json(json(reference)));
        }
    }

    private static String json(String text) {
        return '"' + new String(JsonStringEncoder.getInstance().quoteAsCharArray(text)) + '"';
    }
}
