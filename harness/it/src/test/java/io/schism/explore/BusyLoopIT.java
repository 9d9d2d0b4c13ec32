package io.schism.explore;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.cli.CommandRun;
import io.schism.linux.Requires;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Replays schedules on the etcd on the PATH. The seeded bug is a wrapper script that loops instead of starting it. */
@Timeout(600)
class BusyLoopIT {
    private static final String AT_RESTART = "[ -d \"$data/member\" ]";
    private static final String AT_FIRST_START = "true";

    @TempDir
    Path directory;

    private String cluster = "voters=3";

    @BeforeEach
    void requireEtcd() {
        Requires.etcd();
    }

    @Test
    void reportsANodeThatNeverStopsComputing() throws IOException {
        assertThat(replay(1, AT_RESTART, "crash n2\nheal")).contains("n2 is in a busy loop");

        replay(0, AT_RESTART, "crash n3\nheal");
    }

    @Test
    void reportsALoopAtTheFirstStartOnlyIfTheSetupIsChecked() throws IOException {
        assertThat(replay(1, AT_FIRST_START, "check-setup")).contains("n2 is in a busy loop");

        assertThat(replay(2, AT_FIRST_START, "heal")).contains("the cluster did not start: n2 is in a busy loop");
    }

    @Test
    void aLoopAfterAnIoErrorIsUnknown() throws IOException {
        Requires.fuse();
        cluster = "voters=3 disks=on";
        String ifWriteFails = AT_RESTART + " && ! echo x >\"$data/probe\"";

        assertThat(replay(2, ifWriteFails, "fail-at n2 write\ncrash n2\nheal"))
                .contains("cannot step n2: it exceeded its limit");
    }

    /** Replays steps in which n2 loops if a shell condition holds at its start, and returns the verdict's reason. */
    private String replay(int exit, String condition, String steps) throws IOException {
        Path wrapper = Files.writeString(directory.resolve("etcd"), """
                #!/bin/sh
                for argument; do case $argument in --data-dir=*) data=${argument#*=} ;; esac; done
                case "$*" in *--name=n2*)
                    if %s; then trap 'exit 2' QUIT; while :; do :; done; fi
                esac
                exec etcd "$@"
                """.formatted(condition));
        assertThat(wrapper.toFile().setExecutable(true)).isTrue();
        Path schedule = Files.writeString(
                directory.resolve("test.schedule"),
                "system etcd\ncluster " + cluster + "\nset election-timeout=500ms\n" + steps);

        CommandRun run = CommandRun.of(
                "replay", schedule.toString(), "--binary=" + wrapper, "--json", "--runs=" + directory.resolve("runs"));

        assertThat(run.exit()).as(run.out() + run.err()).isEqualTo(exit);
        return Json.plainMapper().readTree(run.out()).path("reason").asString();
    }
}
