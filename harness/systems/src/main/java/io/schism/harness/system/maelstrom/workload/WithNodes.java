package io.schism.harness.system.maelstrom.workload;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.Evidence;
import io.schism.checkers.history.History;
import java.util.function.IntFunction;
import java.util.regex.Pattern;

/**
 * Wraps a checker and adds the node's name wherever its messages mention a process, so that users can see which node
 * returned the offending response.
 *
 * @param checker the wrapped checker
 * @param names maps a process to the name of its node
 */
record WithNodes(Checker checker, IntFunction<String> names) implements Checker {
    private static final Pattern PROCESS = Pattern.compile("\\bprocess (\\d{1,9})\\b");

    @Override
    public String name() {
        return checker.name();
    }

    @Override
    public CheckResult check(History history, Budget budget) {
        CheckResult result = checker.check(history, budget);
        return new CheckResult(
                result.checker(),
                result.verdict(),
                named(result.reason()),
                result.details(),
                result.evidence().stream().map(this::named).toList(),
                result.parts());
    }

    private Evidence named(Evidence evidence) {
        return new Evidence(
                evidence.title(),
                named(evidence.contradiction()),
                named(evidence.explanation()),
                evidence.operations(),
                evidence.details(),
                evidence.drawing());
    }

    private String named(String sentence) {
        return PROCESS.matcher(sentence).replaceAll(found -> {
            String location = " on " + names.apply(Integer.parseInt(found.group(1)));
            // Some checkers already name the node later in the same clause.
            String clause = sentence.substring(found.end()).split("[,;]", 2)[0] + " ";
            return clause.contains(location + " ") ? found.group() : found.group() + location;
        });
    }
}
