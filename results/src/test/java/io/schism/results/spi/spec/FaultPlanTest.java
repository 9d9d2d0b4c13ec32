package io.schism.results.spi.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FaultPlanTest {
    private static final String FAULT = """
            {"id":3,"event":"planned","time":1011158812,"fault":"pause","variant":"leader","name":"pause:leader","at":3270000000,"hold":3930000000,"seed":2939296080422457956}
            """;

    @TempDir
    Path directory;

    @Test
    void skipsALastLineThatIsTornAnywhere() throws IOException {
        for (int length = 0; length < FAULT.length() - 1; length++) {
            assertThat(read(FAULT + FAULT.substring(0, length)).steps()).hasSize(1);
        }
        assertThat(read(FAULT + "\0\0\0").steps()).hasSize(1);
        assertThat(read(FAULT.strip()).steps()).hasSize(1);
    }

    @Test
    void refusesDamageBeforeTheEnd() {
        assertThatThrownBy(() -> read("{\"a\n" + FAULT)).hasMessageContaining("line 1 is not a JSON object");
    }

    private FaultPlan.Inline read(String text) throws IOException {
        return FaultPlan.Inline.readLog(Files.writeString(directory.resolve("faults.jsonl"), text));
    }
}
