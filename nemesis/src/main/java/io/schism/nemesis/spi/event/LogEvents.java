package io.schism.nemesis.spi.event;

import io.schism.nemesis.family.Controls;
import io.schism.nemesis.family.EventSource;
import io.schism.nemesis.plan.Parameter;
import io.schism.nemesis.plan.PlannedFault.Trigger;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Log lines as triggers. They are reported some milliseconds late, and cannot be held. */
public final class LogEvents implements EventSource {
    private static final Parameter<Pattern> PATTERN =
            new Parameter<>("pattern", ".", "what the line contains", "a Java regular expression", LogEvents::compile);

    @Override
    public String name() {
        return "log";
    }

    @Override
    public String summary() {
        return "A node logs a line.";
    }

    @Override
    public List<Parameter<?>> conditions() {
        return List.of(PATTERN);
    }

    @Override
    public Optional<String> unsupportedReason(Controls controls) {
        return controls.find(NodeReports.CONTROL).filter(NodeReports::hasLogs).isPresent()
                ? Optional.empty()
                : Optional.of("the nodes' logs cannot be read during the run; use --env local");
    }

    @Override
    public Subscription subscribe(Trigger trigger, Controls controls, Listener listener) {
        Pattern pattern = trigger.get(PATTERN);
        return controls.get(NodeReports.CONTROL).onLine((node, line) -> {
            if (pattern.matcher(line).find()) {
                var _ = listener.occurred(new Occurrence(node, node + " logged a line with " + pattern));
            }
        });
    }

    private static Optional<Pattern> compile(String expression) {
        try {
            return Optional.of(Pattern.compile(expression));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }
}
