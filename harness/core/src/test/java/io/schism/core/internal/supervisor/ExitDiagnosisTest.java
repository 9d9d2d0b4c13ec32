package io.schism.core.internal.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.secret.Secrets;
import io.schism.nemesis.control.Node;
import io.schism.nemesis.control.ProcessExit;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ExitDiagnosisTest {
    @Test
    void showsNoDataOfAPanicButStillFindsItsCause() {
        Secrets.hideMatches(Pattern.compile("^panic: cannot store the row (.+)"));
        List<String> log = List.of("panic: cannot store the row salaries: no space left on device");

        ExitDiagnosis diagnosis = ExitDiagnosis.of(new ProcessExit(new Node("n1"), "", 0, 1, 2, false, log));

        assertThat(List.of(
                        diagnosis.describe(0), diagnosis.signature(), "" + diagnosis.errors(), "" + diagnosis.lines()))
                .allSatisfy(text ->
                        assertThat(text).contains("cannot store the row").doesNotContain("salaries"));
        assertThat(diagnosis.machineCause()).isPresent();
    }
}
