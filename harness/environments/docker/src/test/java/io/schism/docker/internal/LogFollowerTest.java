package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.StreamType;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;

class LogFollowerTest {
    @Test
    void removesTimestampsAndTheLinesThatAStreamRepeats() {
        LogFollower follower = new LogFollower(DockerClientFactory.lazyClient(), Path.of("unused"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String first = "1970-01-01T00:00:01.100000000Z né\n";

        for (List<String> stream : List.of(
                List.of(first, "no prefix\n"), List.of(first, "no prefix\n", "1970-01-01T00:00:01.200000000Z new\n"))) {
            LogFollower.Copy copy = follower.new Copy(out);
            stream.forEach(line -> copy.onNext(new Frame(StreamType.STDERR, line.getBytes(StandardCharsets.UTF_8))));
        }

        assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("né\nno prefix\nnew\n");
    }
}
