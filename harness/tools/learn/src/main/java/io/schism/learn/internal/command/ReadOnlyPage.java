package io.schism.learn.internal.command;

import io.schism.cli.spi.console.LivePage;
import io.schism.core.spi.run.TestRun;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.learn.internal.play.Stage;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The page of {@code schism test --live}: that of {@code schism play}, without its controls. */
public final class ReadOnlyPage implements LivePage {
    private @Nullable Stage stage;

    @Override
    public URI show(TestRun run) {
        if (stage == null) {
            stage = new Stage(Stage.Mode.WATCH, "en", 0);
        }
        stage.show(run);
        return stage.address();
    }

    @Override
    public void conclude(RunOutcome outcome) {
        if (stage != null) {
            stage.conclude(outcome);
        }
    }

    @Override
    public void close() {
        if (stage != null) {
            stage.close();
        }
    }
}
