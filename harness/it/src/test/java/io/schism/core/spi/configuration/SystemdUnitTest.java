package io.schism.core.spi.configuration;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.api.system.timeouts.TimeoutModel;
import io.schism.api.system.timeouts.Tunable;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Reads units with their drop-ins, and the variables of units, scripts and containers. In the tables, {@code ~} ends a
 * line, {@code @@ NAME~} begins a file, of which the first is passed, and {@code START} is a service that runs etcd.
 */
class SystemdUnitTest {
    private static final TimeoutModel ETCD = ((Tunable) Plugins.installed().system("etcd")).timeoutModel();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            etcd.service~START --a=1@@ etcd.service.d/x.conf~[Service]~Environment=ETCD_B=2                       | ETCD_B=2 --a=1
            etcd.service~START@@ etcd.service.d/9.conf~[Service]~Environment=ETCD_A=9@@ etcd.service.d/10.conf~[Service]~Environment=ETCD_A=10 | ETCD_A=9
            etcd.service~START --a=1@@ etcd.service.d/x.conf.bak~[Service]~Environment=ETCD_B=2                   | --a=1
            etcd.service~START --a=1@@ other.service.d/x.conf~[Service]~Environment=ETCD_B=2                      | --a=1
            etcd.service~START --a=1@@ etcd.service.d/x.conf~Environment=ETCD_B=2                                 | --a=1
            etcd.service~[Unit]~START --a=1~Environment=ETCD_C=3@@ etcd.service.d/x.conf~[Unit]~After=x~[Service]~ExecStart=~ExecStart=/bin/etcd --b=2 | ETCD_C=3 --b=2
            etcd.service~START --a=1~Environment=ETCD_A=1~EnvironmentFile=/gone@@ etcd.service.d/x.conf~[Service]~Environment=~EnvironmentFile= | --a=1
            etcd@a.service~START --name=%i@@ etcd@.service.d/1.conf~[Service]~Environment=ETCD_A=1 ETCD_B=1@@ etcd@a.service.d/2.conf~[Service]~Environment=ETCD_B=2@@ service.d/2.conf~[Service]~Environment=ETCD_C=3 | ETCD_A=1 ETCD_B=2 --name=a
            etcd-main.service~START@@ etcd-.service.d/1.conf~[Service]~Environment=ETCD_A=1@@ service.d/2.conf~[Service]~Environment=ETCD_B=%j | ETCD_A=1 ETCD_B=main
            usr/lib/systemd/system/etcd.service~START~EnvironmentFile=%E/default/%p@@ etc/default/etcd~ETCD_C=3@@ usr/lib/systemd/system/etcd.service.d/x.conf~[Service]~Environment=ETCD_D=4@@ etc/systemd/system/etcd.service.d/x.conf~[Service]~Environment=ETCD_A=1@@ run/systemd/system/etcd.service.d/y.conf~[Service]~Environment=ETCD_B=2 | ETCD_A=1 ETCD_B=2 ETCD_C=3
            cat.txt~$ systemctl cat etcd~# /lib/systemd/system/etcd.service~[Unit]~START --a=1~~# /etc/systemd/system/etcd.service.d/x.conf~[Unit]~After=x~[Service]~Environment=ETCD_B=2 | ETCD_B=2 --a=1
            cat.txt~[Unit]~START --a=1~[Unit]~After=x~[Service]~ExecStart=~ExecStart=/bin/etcd --b=2             | --b=2
            etcd.service~# /etc/systemd/system/etcd.service~START --a=1@@ etcd.service.d/x.conf~[Service]~Environment=ETCD_B=2 | ETCD_B=2 --a=1
            u~START --a=1~Environment="OLD=--b=2 --c=3" CONFIG_FILE=/gone                                        | --a=1
            u~START $OPTS ${ONE} --d ${D}~Environment="OPTS=--a=1 --b '2 3'" ONE=--c=3 "D=4 5"                   | --a=1 --b=2 3 --c=3 --d=4 5
            u~START --a=$A --b=$${A} --c=100%%~Environment=A=1                                                   | --a=$A --b=${A} --c=100%
            u~START $OPTS~Environment=OPTS=--a=1 --b=2                                                           | --a=1
            u~[Service]~Environment="O=--a=1 --b=2" P=--c=3~ExecStart=/bin/sh -c 'exec etcd $O'                  | --a=1 --b=2
            u~[Service]~ExecStart=-@/bin/etcd store --a=1 \\~# no~  --b=#2                                       | --a=1 --b=#2
            u~START~Environment=ETCD_A=1 ETCD_B=2 ETCD_C=3~UnsetEnvironment=ETCD_A ETCD_B=2 ETCD_C=4             | ETCD_C=3
            u~START --a=1~ETCD_B=2~[Install]~Environment=ETCD_C=3                                                | --a=1
            u~START $O $NONE~EnvironmentFile=-/e~Environment=ETCD_A=0@@ e~ETCD_A = 1 ~O=--a=1 \\~ --b=2~OLD=--c=3 | ETCD_A=1 --a=1 --b=2
            u~START~EnvironmentFile=/e@@ e~; it's off~export ETCD_A=1~ETCD_B=a;b #c~ETCD_C="x\\"y"~ETCD_D=it's~ETCD_E='$B' | ETCD_B=a;b #c ETCD_C=x"y ETCD_D=it's ETCD_E=$B
            u~[Service]~Environment=ETCD_A=1 ETCD_B=2~ExecStart=/bin/docker run -e ETCD_B corp/etcd:3.6 --c=3    | ETCD_B=2 --c=3
            u~[Service]~Environment=O=--a=1 P=--b=2~ExecStart=/opt/run.sh --c=3@@ run.sh~exec etcd $O "$@"       | --a=1 --c=3
            s.sh~OLD="--c=3"~O="--a=0"~O="--a=1"~O="$O --b=2"~O+=" --d=4"~exec etcd ${O}                         | --a=1 --b=2 --d=4
            s.sh~[ -f /e ] && . /e~exec etcd $O@@ e~O="--a=1"~OLD="--b=2"~export ETCD_C=3~ETCD_D=4               | ETCD_C=3 --a=1
            s.sh~set -a~if [ -r /e ]; then~. /e~fi~exec etcd@@ e~ETCD_D=4                                        | ETCD_D=4
            c.yaml~services: {a: {image: etcd, environment: {OLD: --a=1, ETCD_B: 2}}}                            | ETCD_B=2
            c.yaml~services: {a: {image: etcd, environment: [O=--a=1, P=--b=2], command: [sh, -c, etcd $$O]}}    | --a=1
            c.yaml~services: {a: {image: etcd, env_file: e, command: etcd --c=3}}@@ e~OLD=--a=1~ETCD_NAME=b      | ETCD_NAME=b --c=3
            p.yaml~{kind: Pod, spec: {containers: [{image: etcd, command: [sh, -c, etcd $O], envFrom: [{configMapRef: {name: m}}]}]}}~---~{kind: ConfigMap, metadata: {name: m}, data: {O: --a=1 --b=2, P: --c=3}} | --a=1 --b=2
            c.yaml~services: {a: {image: etcd, env_file: e, command: [sh, -c, etcd $$O]}}@@ e~O=--a=1~P=--b=2~ETCD_NAME=b | ETCD_NAME=b --a=1
            u~[Container]~Image=corp/etcd:3.6~Environment=ETCD_NAME=a~Exec=etcd --b=2                            | ETCD_NAME=a --b=2
            p.yaml~containers: [{image: etcd, command: [etcd, $(O)], env: [{name: O, value: --a=1}, {name: P, value: --b=2}]}] | --a=1
            """)
    void theServerGetsWhatItsStarterWouldPass(String files, String expected) throws IOException {
        assertThat(keys(files).stream()
                        .filter(key -> key.syntax() == Syntax.FLAG
                                || (key.syntax() != Syntax.UNEXPORTED
                                        && key.name().startsWith("ETCD_")))
                        .map(key -> (key.syntax() == Syntax.FLAG ? "--" : "") + key.name() + "=" + key.value())
                        .collect(joining(" ")))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            x.conf~[Service]~Environment=ETCD_NAME=a                                             | is a drop-in
            x.conf~[Service]~ExecStart=~ExecStart=/bin/etcd --a=1                                | is a drop-in
            etcd.service.d/x.conf~START --a=1                                                    | is a drop-in
            etcd.service~START@@ etcd.service.d/x.conf~START --a=1                               | several ExecStart=
            etcd@.service~START@@ etcd@a.service.d/x.conf~[Service]                              | systemctl cat etcd@a.service
            systemd/user/etcd.service~START                                                      | systemctl --user cat etcd.service
            lib/systemd/system/etcd.service~START@@ etc/systemd/system/etcd.service~START --a=1  | is replaced by
            u~START ${O}~Environment="O=--a=1 --b=2"                                             | as one argument
            s.sh~O="--a 1"~etcd "$O"                                                             | as one argument
            u~START --a=1 # --b=2                                                                | has a comment within
            u~START~EnvironmentFile=-/gone                                                       | refers to /gone
            u~START~EnvironmentFile=/e@@ e~A="1                                                  | not closed in A of /e
            """)
    void whatCannotBeReadGetsItsCause(String files, String cause) {
        assertThatThrownBy(() -> keys(files)).isInstanceOf(UsageException.class).hasMessageContaining(cause);
    }

    @Test
    void everyKeyThatIsNotConsumedReachesTheServer() throws IOException {
        assertThat(keys("""
                u
                [Unit]
                StartLimitBurst=3
                [Service]
                MemoryMax=1G
                FutureKey=1
                ExecStartPre=/bin/etcdutl defrag --data-dir /d
                Environment=OLD=--a=1 USED=--b=2 SIZE=3 GOGC=50
                EnvironmentFile=/e
                ExecStart=/bin/etcd $USED --c=${SIZE} stray
                @@ e
                export ETCD_D=4
                """))
                .extracting(Assignment::name)
                .containsExactlyInAnyOrder(
                        "Unit.StartLimitBurst",
                        "MemoryMax",
                        "FutureKey",
                        "ExecStartPre",
                        "EnvironmentFile.export ETCD_D",
                        "OLD",
                        "GOGC",
                        "an argument that is no flag",
                        "b",
                        "c");
    }

    @Test
    void aSettingIsAttributedToTheFileWhoseAssignmentCounts() throws IOException {
        Deployed deployed = read("etcd.service~START --a=1~Environment=ETCD_B=2"
                + "@@ etcd.service.d/x.conf~[Service]~ExecStart=~ExecStart=/bin/etcd --a=1");
        SettingFiles files = new SettingFiles(deployed.files());

        assertThat(deployed.servers().getFirst().keys())
                .extracting(key ->
                        key.name() + " in " + files.origin(key, "", "", "").file())
                .containsExactly("ETCD_B in etcd.service", "a in etcd.service.d/x.conf");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            etcd.service~START@@ etcd.service.d/x.conf~[Service]~Environment=ETCD_ELECTION_TIMEOUT=5000 | 100 ms/5 s
            etcd.service~START~Environment="ETCD_OLD=--heartbeat-interval=500 --election-timeout=5000"  | 100 ms/1 s
            s.sh~ETCD_OLD="--election-timeout=5000"~O="--election-timeout=3000"~etcd $O                 | 100 ms/3 s
            etcd.service~START~EnvironmentFile=/etc/e@@ e~ETCD_ELECTION_TIMEOUT=4000                    | 100 ms/4 s
            etcd.env~DAEMON_ARGS="--election-timeout=5000"                                              | 100 ms/5 s
            """)
    void tuneReadsTheTimeoutsThatAreInForce(String files, String expected) throws IOException {
        Path file = write(files);

        assertThat(ETCD.describe(Configuration.read(file.toString(), TextFiles.read(file), ETCD, Optional.empty())
                        .timeouts()))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            u~START~EnvironmentFile=/e@@ e~ETCD_ELECTION_TIMEOUT=4000                                   | e      | ETCD_
            u~START~EnvironmentFile=/e@@ e~ETCD_NAME=a~#ETCD_ELECTION_TIMEOUT=4000                      | u      | Environment=ETCD_
            etcd.service~START@@ etcd.service.d/x.conf~[Service]~Environment=ETCD_ELECTION_TIMEOUT=5000 | x.conf | Environment=ETCD_
            """)
    void tuneAdvisesAChangeWhereNothingOverridesIt(String files, String place, String start) throws IOException {
        Path file = write(files);

        Configuration read = Configuration.read(file.toString(), TextFiles.read(file), ETCD, Optional.empty())
                .inFile(file.toString());

        assertThat(Path.of(read.form().file().orElseThrow())).hasFileName(place);
        assertThat(read.form().spelling().orElseThrow().format(read.timeouts())).startsWith(start);
    }

    private List<Assignment> keys(String files) throws IOException {
        return read(files).servers().getFirst().keys();
    }

    private Deployed read(String files) throws IOException {
        Path file = write(files);
        return new DeployedReader(file, ETCD).read(TextFiles.read(file)).orElseThrow();
    }

    private Path write(String files) throws IOException {
        String text = files.replace("START", "[Service]~ExecStart=/bin/etcd").replace('~', '\n');
        for (String each : text.split("@@ ", -1)) {
            String[] parts = each.split("\n", 2);
            Path file = directory.resolve(parts[0]);
            Files.createDirectories(file.resolveSibling(""));
            Files.writeString(file, parts[1] + "\n");
        }
        return directory.resolve(text.substring(0, text.indexOf('\n')));
    }
}
