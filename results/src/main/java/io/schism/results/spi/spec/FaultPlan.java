package io.schism.results.spi.spec;

import io.schism.base.InputException;
import io.schism.base.spi.json.Json;
import io.schism.base.spi.json.TornLine;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.nemesis.plan.PlannedFault;
import io.schism.nemesis.spi.plan.Plan;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import shaded.schism.tools.jackson.core.JacksonException;
import shaded.schism.tools.jackson.databind.ObjectReader;

/** The value of {@link TestKey#PLAN}: the faults of a test, or where to find them. Immutable. */
public sealed interface FaultPlan {

    /**
     * A plan that is stored elsewhere.
     *
     * @param location the path of a file, or {@code builtin:NAME}
     */
    record Reference(String location) implements FaultPlan {}

    /** A plan that is part of the test. Only a file can hold it, not a command line. */
    record Inline(List<Step> steps) implements FaultPlan {

        public Inline {
            steps = List.copyOf(steps);
        }

        /**
         * Reads the planned faults of a {@code faults.jsonl}. Those that a run has recorded are optional. Skips a
         * {@link TornLine}.
         *
         * @throws InputException if the file is unreadable or damaged; the message names it and the line
         */
        public static Inline readLog(Path file) {
            ObjectReader json = Json.plainMapper().readerForMapOf(Object.class);
            List<Step> steps = new ArrayList<>();
            String text = TextFiles.read(file);
            int number = 0;
            try {
                for (String line : text.split("(?<=\n)", -1)) {
                    number++;
                    if (line.isBlank() || TornLine.matches(line)) {
                        continue;
                    }
                    Map<String, Object> event = json.readValue(line);
                    FaultPlanType.readLogged(Objects.requireNonNullElse(event, Map.of()), number)
                            .ifPresent(steps::add);
                }
            } catch (JacksonException e) {
                throw new UsageException(
                        file + " is not a fault plan: line " + number
                                + " is not a JSON object; use a .yaml file or the faults.jsonl of a run",
                        e);
            } catch (InputException e) {
                throw new UsageException(file + ": line " + number + ": " + e.getMessage(), e);
            }
            return new Inline(steps);
        }

        /**
         * Returns the faults in the order of their times.
         *
         * @throws UsageException if two have the same id
         */
        public Plan plan() {
            return new Plan(steps.stream().map(Step::fault).toList());
        }
    }

    /**
     * One fault of a plan.
     *
     * @param hits {@code leader} or {@code follower} if a replay must hit that role; otherwise empty
     * @param optional whether a run can be conclusive without this fault
     */
    record Step(PlannedFault fault, String hits, boolean optional) {}
}
