package io.schism.nightly.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.schism.base.spi.secret.Secrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexFileTest {
    record Value(String text) {}

    private static final IndexFile<Value> INDEX = new IndexFile<>("value.jsonl", Value.class, 1, List.of("source"));

    @TempDir
    Path runs;

    private final AtomicInteger computed = new AtomicInteger();
    private CampaignDirectory campaign;
    private Path source;
    private Path file;

    @BeforeEach
    void writeTheSource() {
        campaign = CampaignDirectory.named(runs, "night");
        campaign.write("source", "first");
        source = campaign.path().resolve("source");
        file = campaign.path().resolve(".index/value.jsonl");
    }

    @Test
    void computesOnceWhateverTheTimesOfTheFiles() throws IOException {
        assertThat(get()).isEqualTo("first");
        Files.setLastModifiedTime(source, FileTime.fromMillis(0));

        assertThat(get()).isEqualTo("first");
        assertThat(computed).hasValue(1);
    }

    @Test
    void noticesAnEditThatKeepsTheSizeAndTheTime() throws IOException {
        assertThat(get()).isEqualTo("first");
        FileTime time = Files.getLastModifiedTime(source);
        Files.setLastModifiedTime(Files.writeString(source, "other"), time);

        assertThat(get()).isEqualTo("other");
    }

    @Test
    void rebuildsADamagedIndexAndOneOfAnotherBuild() throws IOException {
        assertThat(get()).isEqualTo("first");
        String intact = Files.readString(file);
        List<UnaryOperator<String>> edits = List.of(
                text -> "",
                text -> text.substring(0, text.length() - 3),
                text -> text.replace("first", "fir5t"),
                text -> text.replace("\"formatVersion\":1", "\"formatVersion\":2"),
                text -> text.replace("[" + IndexFile.jarsOf(IndexFile.class).get(0) + ",", "[1,"));

        for (UnaryOperator<String> edit : edits) {
            Files.writeString(file, edit.apply(intact));

            assertThat(get()).isEqualTo("first");
            assertThat(file).content().isEqualTo(intact);
        }
        assertThat(computed).hasValue(1 + edits.size());
    }

    @Test
    void tellsBuildsApartByTheirJars() {
        assertThat(IndexFile.jarsOf(Test.class))
                .isEqualTo(IndexFile.jarsOf(TempDir.class))
                .isNotEqualTo(IndexFile.jarsOf(Assertions.class));
    }

    @Test
    void worksWhereItCannotWrite() throws IOException {
        campaign.write(".index", "the user's");

        assertThat(get()).isEqualTo("first");
        assertThat(campaign.path().resolve(".index")).hasContent("the user's");
    }

    @Test
    void writesNothingThroughALink() throws IOException {
        campaign = CampaignDirectory.at(Files.createSymbolicLink(runs.resolve("link"), campaign.path()));

        assertThat(get()).isEqualTo("first");
        assertThat(file).doesNotExist();
    }

    @Test
    void storesNothingIfTheSourceChangesMeanwhile() {
        var unused = INDEX.get(
                campaign,
                () -> {
                    campaign.write("source", "second");
                    return new Value("second");
                },
                true);

        assertThat(file).doesNotExist();
    }

    @Test
    void neitherStoresNorUsesAnIndexWithASecret() throws IOException {
        String secret = "Zq7-index-file-test";
        Files.writeString(source, secret);
        assertThat(get()).isEqualTo(secret);
        Files.move(file, runs.resolve("written by a process that did not know the secret"));
        var unused = Secrets.seal("index-test-password", secret);

        assertThat(get()).isEqualTo(secret);
        assertThat(file).doesNotExist();

        Files.move(runs.resolve("written by a process that did not know the secret"), file);
        assertThat(get()).isEqualTo(secret);
        assertThat(computed).hasValue(3);
    }

    @Test
    void givesConcurrentWritersTheSameValue() {
        assertThat(IntStream.range(0, 16).parallel().mapToObj(shard -> get())).containsOnly("first");
        assertThat(get()).isEqualTo("first");
    }

    private String get() {
        return INDEX.get(
                        campaign,
                        () -> {
                            computed.incrementAndGet();
                            return new Value(contentOf(source.toFile()));
                        },
                        true)
                .text();
    }
}
