package io.schism.harness.environment.local.cgroup;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ControllerProbeTest {
    private static final String NAME = "schism-x.1.2";

    private static ControllerProbe ask(Layouts layout) {
        FakeKernel kernel = layout.kernel();
        List<Path> before = kernel.all();
        ControllerProbe probe = ControllerProbe.of(kernel, layout.hierarchies(kernel), NAME);
        assertThat(kernel.all()).as("probing leaves nothing").isEqualTo(before);
        return probe;
    }

    private static Path place(ControllerProbe probe, Controller controller) {
        return probe.group(controller).orElseThrow().path();
    }

    @Test
    void findsEveryControllerOfVersion1() {
        ControllerProbe probe = ask(Layouts.V1);

        assertThat(place(probe, Controller.FREEZER)).isEqualTo(Path.of("/sys/fs/cgroup/freezer", NAME));
        assertThat(place(probe, Controller.MEMORY)).isEqualTo(Path.of("/sys/fs/cgroup/memory", NAME));
        assertThat(place(probe, Controller.CPU)).isEqualTo(Path.of("/sys/fs/cgroup/cpu", NAME));
        assertThat(probe.groups()).hasSize(3);
        assertThat(probe.refusal(Controller.MEMORY)).isEmpty();
    }

    @Test
    void takesTheNearestDelegatedGroupThatPassesControllersOn() {
        ControllerProbe probe = ask(Layouts.DELEGATED);

        assertThat(probe.groups()).hasSize(1);
        assertThat(probe.groups().get(0).path())
                .hasToString("/sys/fs/cgroup/user.slice/user-1000.slice/user@1000.service/app.slice/" + NAME);
        assertThat(probe.groups().get(0).controllers()).containsExactlyInAnyOrder(Controller.values());
    }

    @ParameterizedTest
    @EnumSource
    void saysHowAUserGetsADelegatedGroup(Controller controller) {
        assertThat(ask(Layouts.UNDELEGATED).refusal(controller))
                .hasValueSatisfying(why -> assertThat(why)
                        .contains("session-3.scope")
                        .contains("systemd-run --user --scope -p Delegate=yes")
                        .contains("--env docker")
                        .hasLineCount(1));
    }

    @Test
    void canFreezeWithoutControllersAndSaysHowToPassTheOthersOn() {
        ControllerProbe probe = ask(Layouts.BARE_V2);

        assertThat(probe.refusal(Controller.FREEZER)).isEmpty();
        assertThat(probe.refusal(Controller.MEMORY))
                .hasValueSatisfying(
                        why -> assertThat(why).contains("echo +memory > /sys/fs/cgroup/cgroup.subtree_control"));
        assertThat(probe.refusal(Controller.CPU))
                .hasValueSatisfying(why -> assertThat(why).contains("echo +cpu >"));
    }

    @ParameterizedTest
    @EnumSource
    void refusesReadOnlyGroups(Controller controller) {
        assertThat(ask(Layouts.READ_ONLY).refusal(controller))
                .hasValueSatisfying(why -> assertThat(why)
                        .contains("cannot create the required control group under")
                        .contains("read-write"));
    }

    @ParameterizedTest
    @EnumSource
    void refusesWithoutControlGroups(Controller controller) {
        assertThat(ask(Layouts.NONE).refusal(controller))
                .hasValueSatisfying(
                        why -> assertThat(why).contains("Linux only").contains("--env docker"));
        assertThat(ask(Layouts.NONE).groups()).isEmpty();
    }

    @Test
    void freezesByVersion2WhereVersion1HasTheRest() {
        FakeKernel kernel = new FakeKernel().first("/memory", "memory").second("/unified");
        List<Hierarchy> hierarchies = Hierarchy.parse(
                kernel,
                "34 30 0:31 / /memory rw - cgroup cgroup rw,memory\n40 30 0:37 / /unified rw - cgroup2 cgroup2 rw\n",
                "4:memory:/\n0::/\n");

        ControllerProbe probe = ControllerProbe.of(kernel, hierarchies, NAME);

        assertThat(place(probe, Controller.MEMORY)).isEqualTo(Path.of("/memory", NAME));
        assertThat(place(probe, Controller.FREEZER)).isEqualTo(Path.of("/unified", NAME));
        assertThat(probe.refusal(Controller.CPU)).isPresent();
    }
}
