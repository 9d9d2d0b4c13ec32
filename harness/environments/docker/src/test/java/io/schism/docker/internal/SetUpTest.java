package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

class SetUpTest {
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
