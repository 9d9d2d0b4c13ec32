package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class SetUpTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sleep infinity                        | true
            /bin/sh /users.sh,tail -f /dev/null   | true
            /bin/sh /users.sh,sleep 120           | false
            sh -c add-users; sleep infinity       | false
            writer --forever,/bin/sleep infinity  | false
            """)
    void takesOnlyEndlessIdlingForTheEnd(String processes, boolean idles) {
        assertThat(SetUp.idles(List.of(processes.split(",")))).isEqualTo(idles);
    }

    @Test
    void doesNotRepeatJobThatHasSucceeded() throws IOException {
        ObjectNode project = project("""
                {"services": {"job": {"restart": "always"}, "node": {"restart": "always"}}}
                """);

        SetUp.runOnce(project, "job"::equals);

        assertThat(project.findValuesAsString("restart")).containsExactly("on-failure", "always");
    }

    @Test
    void keepsJobFromWritingToDiskThatItMountsReadOnly() throws IOException {
        ObjectNode project = project("""
                {"services": {
                  "node": {"volumes": [{"type": "volume", "source": "data", "target": "/data"}]},
                  "job": {"volumes": [{"type": "volume", "source": "data", "target": "/in", "read_only": true}]}}}
                """);

        new ComposeOverlay(project)
                .mount("node", new UserContainers.DiskVolume("disk", "/data"), Set.of(), Set.of("job"), "helper");

        assertThat(project.at("/services/job/volumes")).singleElement().satisfies(mount -> {
            assertThat(mount.path("source").asString()).isEqualTo("disk");
            assertThat(mount.path("read_only").asBoolean()).isTrue();
        });
    }

    private static ObjectNode project(String json) throws IOException {
        return Json.plainMapper().readValue(json, ObjectNode.class);
    }
}
