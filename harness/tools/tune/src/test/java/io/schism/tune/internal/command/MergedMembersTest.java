package io.schism.tune.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.system.timeouts.Timeouts;
import io.schism.core.spi.plugin.Plugins;
import io.schism.tune.internal.Conditions;
import io.schism.tune.internal.observation.ClusterLogs;
import io.schism.tune.internal.observation.Observations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests logs of three members that all run with 500 ms/5 s, and of which the second has a slow disk. */
class MergedMembersTest {
    private static final Path INPUTS = Path.of("src/test/resources/tuning/inputs");
    private static final Timeouts LOGGED = new Timeouts(Duration.ofMillis(500), Duration.ofSeconds(5));
    private static final List<String> MEMBERS = List.of("CP1", "CP2", "CP3");

    @TempDir
    Path directory;

    /** Returns the ways to merge logs that no envelope describes: a heading, a bar, and a prefix. */
    static Stream<String> unknownForms() {
        return Stream.of(
                "|logs/NAME.log:",
                "|NAME.log:17:",
                "|déc. 20 10:00:00 NAME etcd[7]: ",
                "|дек 20 10:00:00 NAME etcd[7]: ",
                "|12月 20 10:00:00 NAME etcd[7]: ",
                "|<NAME> ",
                "|[NAME] 2026-12-20T10:00:00Z ",
                "|2026-12-20 10:00:00;NAME;",
                "|2026-12-20T10:00:00Z LEVEL NAME ",
                "==> NAME.log <==|",
                "NAME, CHANGED, rc=0 >>|");
    }

    @ParameterizedTest
    @CsvSource({"colored-prefixes.log", "members-in-upper-case.log"})
    void namesTheMemberAndTheSetting(String file) throws IOException {
        assertUnderstood(read(INPUTS.resolve(file)));
    }

    @Test
    void readsOtherLineEndsAndSpaces() throws IOException {
        String clean = Files.readString(INPUTS.resolve("members-in-upper-case.log"));

        for (String saved :
                List.of(clean.replace('\n', '\r'), clean.replace("\n", "\r\r\n"), clean.replace(' ', '\u00a0'))) {
            assertUnderstood(read(Files.writeString(directory.resolve("all.log"), saved)));
        }
    }

    @Test
    void readsColoredStern() throws IOException {
        assertUnderstood(read(write("all.log", "|\033[32mNAME\033[0m \033[36metcd\033[0m ", MEMBERS, line -> true)));
    }

    @ParameterizedTest
    @MethodSource("unknownForms")
    void asksForOneFileEachAndKeepsTheSetting(String form) throws IOException {
        Observations observed = read(write("all.log", form, MEMBERS, line -> true));

        assertMixed(observed);
        assertThat(observed.settings())
                .extracting(ClusterLogs.Setting::timeouts)
                .containsExactly(LOGGED);
    }

    @ParameterizedTest
    @MethodSource("unknownForms")
    void doesNotBlameTheOnlyMemberThatNamesItself(String form) throws IOException {
        assertMixed(read(write(
                "all.log", form, MEMBERS, line -> line.startsWith("CP1") || !line.matches(".*(starting|elected).*"))));
    }

    @ParameterizedTest
    @MethodSource("unknownForms")
    void understandsOneFileForEachMember(String form) throws IOException {
        for (String member : MEMBERS) {
            write(member + ".log", form, List.of(member), line -> true);
        }

        assertUnderstood(read(directory));
    }

    @Test
    void keepsEachSettingIfTheMembersDisagree() throws IOException {
        Path log = write("all.log", "|", MEMBERS, line -> true);
        Files.writeString(log, Files.readString(log).replaceFirst("\"5s\"", "\"3s\""));

        assertThat(read(log).settings())
                .extracting(setting -> setting.timeouts().election().toSeconds())
                .containsExactly(3L, 5L);
    }

    private static void assertUnderstood(Observations observed) {
        assertThat(Health.of(observed).worst().orElseThrow().members()).containsExactly("cp2");
        assertThat(observed.logs().orElseThrow().mixed().files()).isEmpty();
        assertThat(observed.settings())
                .extracting(ClusterLogs.Setting::timeouts)
                .containsExactly(LOGGED);
    }

    private static void assertMixed(Observations observed) {
        Health health = Health.of(observed);

        assertThat(health.summary()).contains("all.log cannot be told apart; pass one file for each");
        assertThat(health.worst().orElseThrow().members()).isEmpty();
        assertThat(Objection.toInput(observed).get(0).text()).contains("pass one file for each member");
    }

    private Path write(String file, String form, List<String> members, Predicate<String> kept) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String member : members) {
            String[] parts = form.replace("NAME", "cp" + member.charAt(2)).split("\\|", -1);
            lines.add(parts[0]);
            Files.readAllLines(INPUTS.resolve("members-in-upper-case.log")).stream()
                    .filter(line -> line.startsWith(member) && kept.test(line))
                    .forEach(line -> lines.add(parts[1].replace("LEVEL", line.contains("warn") ? "WARN" : "INFO")
                            + line.substring(line.indexOf('{'))));
        }
        return Files.write(directory.resolve(file), lines);
    }

    private static Observations read(Path path) throws IOException {
        List<ClusterLogs> logs = ClusterLogs.read(List.of(path), Conditions.tunableSystems(Plugins.installed()));
        return new Observations(Optional.of(logs.get(0)), Optional.empty());
    }
}
