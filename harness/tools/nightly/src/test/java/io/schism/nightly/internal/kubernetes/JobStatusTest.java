package io.schism.nightly.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
class JobStatusTest {
    private static final String JOB = "{\"kind\": \"Job\"}";
    private static final String TERMINATING = "\"deletionTimestamp\": \"2026-12-31T20:00:00Z\",";
    private static final String POD = """
            {"kind": "Pod", "spec": {"nodeName": "second"},
             "metadata": {"name": "%s", %s "annotations": {"batch.kubernetes.io/job-completion-index": "0"}},
             "status": {"phase": "Running",
              "conditions": [{"type": "Ready", "status": "%s"}, {"type": "ContainersReady", "status": "True"}]}}
            """;

    @Test
    void recognizesASilentNode() {
        JobStatus status = status(JOB, POD.formatted("lost", "", "False"));

        assertThat(status.silentNodeOf("lost")).contains("second");
        assertThat(status.isHealthy("lost")).isFalse();
        assertThat(status.of(1)).isInstanceOf(JobStatus.Waiting.class);
    }

    @Test
    void neverReturnsToAReplacedPod() {
        String returned = POD.formatted("returned", TERMINATING, "True");

        assertThat(status(JOB, returned).of(1)).isInstanceOf(JobStatus.Waiting.class);
        assertThat(status(JOB, returned, POD.formatted("new", "", "True")).of(1))
                .isEqualTo(new JobStatus.Running("new"));
    }

    @Test
    void awaitsTheRemovalOfPodsOnlyOnNodesThatRespond() {
        assertThat(status(POD.formatted("lost", TERMINATING, "False")).anythingLeft())
                .isFalse();
        assertThat(status(POD.formatted("ending", TERMINATING, "True")).anythingLeft())
                .isTrue();
    }

    private static JobStatus status(String... objects) {
        String list = "{\"items\": [" + String.join(",", objects) + "]}";
        return JobStatus.of(new Kubectl(List.of("sh", "-c", "echo \"$0\"", list), "", ""), "job");
    }
}
