package io.schism.cli;

import io.schism.results.spi.spec.TestKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Renders the options of {@code schism test} in sections. {@code --help} fits on one screen: it shows the common
 * options with the first paragraph of their descriptions. {@code --help-all} shows everything.
 */
public final class TestHelp {
    private static final int NAME_WIDTH = 26;

    /** The common options that belong to the command rather than to the test. */
    private static final Map<TestKey.Section, List<String>> COMMAND_OPTIONS = Map.of(
            TestKey.Section.WORKLOAD,
            List.of("--repeat"),
            TestKey.Section.OUTPUT,
            List.of("--json", "--live", "--help-all"));

    private TestHelp() {}

    /** Makes the command's usage message show the common options. */
    static void showCommon(CommandLine test) {
        test.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> options(help, false));
    }

    /** Makes the command's usage message show all options. Options that belong to no section come last. */
    public static void showAll(CommandLine test) {
        test.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> options(help, true));
    }

    private static String options(Help help, boolean all) {
        List<OptionSpec> remaining = new ArrayList<>(help.commandSpec().options());
        List<String> hidden = TestKey.all().stream()
                .filter(key -> key.is(TestKey.Trait.HIDDEN))
                .map(TestKey::option)
                .toList();
        remaining.removeIf(option -> hidden.contains(option.longestName()));
        StringBuilder text = new StringBuilder();
        for (TestKey.Section section : TestKey.Section.values()) {
            Stream<String> keys = TestKey.all().stream()
                    .filter(key -> key.section() == section && (all || key.is(TestKey.Trait.COMMON)))
                    .map(TestKey::option)
                    .filter(option -> !hidden.contains(option));
            List<OptionSpec> options = Stream.concat(keys, COMMAND_OPTIONS.getOrDefault(section, List.of()).stream())
                    .map(help.commandSpec()::findOption)
                    .filter(Objects::nonNull)
                    .toList();
            remaining.removeAll(options);
            if (!options.isEmpty()) {
                text.append(section(help, heading(section), options, all));
            }
        }
        return all ? text + section(help, "Other", remaining, true) : text.toString();
    }

    private static String heading(TestKey.Section section) {
        return section.name().charAt(0)
                + section.name().substring(1).toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String section(Help help, String heading, List<OptionSpec> options, boolean all) {
        TextTable table = TextTable.forColumns(
                help.colorScheme(),
                new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
                new Column(help.commandSpec().usageMessage().width() - NAME_WIDTH, 0, Column.Overflow.WRAP));
        table.indentWrappedLines = 0;
        for (OptionSpec option : options) {
            String names = String.join(", ", option.names());
            String name = (option.negatable() ? names.replace("--", "--[no-]") : names)
                    + (option.arity().max() > 0 ? "=" + option.paramLabel() : "");
            String[] paragraphs = option.description();
            table.addRowValues(
                    name,
                    String.join(" ", all ? paragraphs : Arrays.copyOf(paragraphs, 1))
                            + (option.longestName().equals("--system") ? userSystems(help) : ""));
        }
        return String.format("%n%s:%n%s", heading, table);
    }

    private static String userSystems(Help help) {
        List<String> names = ((TestCommand) help.commandSpec().userObject()).userSystemNames();
        return names.isEmpty() ? "" : " From --plugin: " + String.join(", ", names) + ".";
    }
}
