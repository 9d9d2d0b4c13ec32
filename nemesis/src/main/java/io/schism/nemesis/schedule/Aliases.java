package io.schism.nemesis.schedule;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The table of hidden aliases: former and alternative spellings of options, faults, settings and other names. Input is
 * translated when it is read, so all other code, the help and all output use only the current names. Thread-safe.
 */
public final class Aliases {
    /**
     * The former name of the key {@code targets} in {@code nightly.yaml}. Declared as a constant so that annotations
     * can use it.
     */
    public static final String CAMPAIGN_TARGETS_KEY = "places";

    /** All aliases. To rename something that users type, add a row here. */
    public static final List<Alias> ALL = List.of(
            new Alias(Kind.OPTION, "--etcd-binary", "--binary"),
            new Alias(Kind.OPTION, "--node", "--binary"),
            new Alias(Kind.OPTION, "--with", "--plugin"),
            new Alias(Kind.OPTION, "--profile", "--intensity"),
            new Alias(Kind.OPTION, "--nemesis", "--faults"),
            new Alias(Kind.OPTION, "--healthy", "--control"),
            new Alias(Kind.OPTION, "--lose", "--leader-fault"),
            new Alias(Kind.LEADER_FAULT, "cut", "partition"),
            new Alias(Kind.SYSTEM, "raft", "ratis"),
            new Alias(Kind.FAULT, "aimed", "targeted"),
            new Alias(Kind.FAULT, "damage", "corrupt-file"),
            new Alias(Kind.FAULT, "slow", "cpu-throttle"),
            new Alias(Kind.VARIANT, "slow-state", "slow-db-fsync"),
            new Alias(Kind.VARIANT, "majoritys-leader", "leader-in-minority"),
            new Alias(Kind.VARIANT, "deaf-leader", "leader-drop-inbound"),
            new Alias(Kind.VARIANT, "mute-leader", "leader-drop-outbound"),
            new Alias(Kind.TARGET, "nil", "random"),
            new Alias(Kind.INTENSITY, "calm", "low"),
            new Alias(Kind.INTENSITY, "nightly", "medium"),
            new Alias(Kind.INTENSITY, "storm", "high"),
            new Alias(Kind.PLAN_PREFIX, "ledger:", "builtin:"),
            new Alias(Kind.PLAN, "cut-leader", "partition-leader"),
            new Alias(Kind.PLAN, "cut-leader-briefly", "partition-leader-briefly"),
            new Alias(Kind.PLAN, "cut-new-leader", "partition-new-leader"),
            new Alias(Kind.PLAN, "cut-one-for-long", "long-partition"),
            new Alias(Kind.PLAN, "deaf-then-cut-leader", "drop-inbound-then-partition-leader"),
            new Alias(Kind.PLAN, "late-state", "slow-db-fsync"),
            new Alias(Kind.PLAN, "late-then-mute-leader", "delay-then-drop-outbound"),
            new Alias(Kind.PLAN, "replace-while-cut", "replace-during-partition"),
            new Alias(Kind.PLAN, "slow-log-then-cut-leader", "slow-fsync-then-partition-leader"),
            new Alias(Kind.SETTING, "beginning=common", "bootstrap=common"),
            new Alias(Kind.SETTING, "beginning=own", "bootstrap=per-node"),
            new Alias(Kind.SETTING, "client=repeating", "client=retrying"),
            new Alias(Kind.CAMPAIGN_KEY, CAMPAIGN_TARGETS_KEY, "targets"));

    private static final Pattern FAULT = Pattern.compile("(\\s*-?)([\\w-]+)(?::([\\w-]+))?(?:@([\\w-]+))?(\\s*)");
    private static final Pattern WORD = Pattern.compile("[^ ,]+");

    private Aliases() {}

    /** The namespaces of aliases. */
    public enum Kind {
        OPTION,
        SYSTEM,
        FAULT,
        VARIANT,
        TARGET,
        INTENSITY,
        /** A value of {@code tune --leader-fault} or {@code simulate --fault}. */
        LEADER_FAULT,
        PLAN_PREFIX,
        PLAN,
        /** A whole {@code KEY=VALUE} pair of {@code --set}. */
        SETTING,
        CAMPAIGN_KEY
    }

    /** An accepted spelling and the current name that it stands for. */
    public record Alias(Kind kind, String spelling, String current) {}

    /** Returns the current name for an alias, or the argument if it is not an alias. */
    public static String resolve(Kind kind, String name) {
        for (Alias alias : ALL) {
            if (alias.kind == kind && alias.spelling.equals(name)) {
                return alias.current;
            }
        }
        return name;
    }

    /** Replaces the aliases in a value of {@code --faults}. Malformed items are left for the parser to report. */
    public static String faults(String list) {
        return eachItem(list, item -> {
            Matcher parts = FAULT.matcher(item);
            if (!parts.matches()) {
                return item;
            }
            String variant = parts.group(3) == null ? "" : parts.group(3);
            String target = parts.group(4) == null ? "" : "@" + resolve(Kind.TARGET, parts.group(4));
            FaultLabel label = new FaultLabel(parts.group(2), variant);
            String name =
                    target.isEmpty() || variant.isEmpty() ? label.toString() : label.fault() + ":" + label.variant();
            return parts.group(1) + name + target + parts.group(5);
        });
    }

    /** Replaces the aliases in a value of {@code --plan}. File names are returned unchanged. */
    public static String plan(String plan) {
        int start = plan.indexOf(':') + 1;
        String prefix = resolve(Kind.PLAN_PREFIX, plan.substring(0, start));
        return prefix.equals("builtin:") ? prefix + resolve(Kind.PLAN, plan.substring(start)) : plan;
    }

    /**
     * Replaces the aliases in a system's {@code --set} settings, keeping their order. Only the settings of Ratis have
     * aliases.
     */
    public static Map<String, String> settings(String system, Map<String, String> settings) {
        if (!isRatis(system)) {
            return settings;
        }
        Map<String, String> current = new LinkedHashMap<>();
        settings.forEach((key, value) -> {
            String[] pair = resolve(Kind.SETTING, key + "=" + value).split("=", 2);
            current.put(pair[0], pair[1]);
        });
        return current;
    }

    /** Replaces the aliases in the name of a campaign target, such as {@code ratis 3.3.0 read=logged, local}. */
    public static String campaignTarget(String name) {
        return !isRatis(name.split("[ ,]", 2)[0])
                ? name
                : WORD.matcher(name)
                        .replaceAll(word -> Matcher.quoteReplacement(
                                resolve(word.start() == 0 ? Kind.SYSTEM : Kind.SETTING, word.group())));
    }

    /**
     * Replaces the aliases in the value of a command-line option.
     *
     * @param option the current name of the option, with its dashes
     */
    public static String value(String option, String value) {
        return switch (option) {
            case "--system" -> eachItem(value, name -> resolve(Kind.SYSTEM, name));
            case "--targets" -> eachItem(value, name -> resolve(Kind.TARGET, name));
            case "--intensity" -> resolve(Kind.INTENSITY, value);
            case "--leader-fault", "--fault" ->
                WORD.matcher(value)
                        .replaceAll(word -> Matcher.quoteReplacement(resolve(Kind.LEADER_FAULT, word.group())));
            case "--faults" -> faults(value);
            case "--plan" -> plan(value);
            default -> value;
        };
    }

    /**
     * Translates the aliases in a command line, with or without the leading {@code ./schism}. Leaves unchanged the
     * arguments that are passed on to the user's own program, and the options of the {@code maelstrom} command, which
     * belong to Maelstrom.
     */
    public static List<String> commandLine(List<String> args) {
        int command = commandIndex(args);
        boolean maelstrom = command < args.size() && args.get(command).equals("maelstrom");
        int end = maelstrom ? command : args.contains("--") ? args.indexOf("--") : args.size();
        boolean ratis = isRatis(system(args));
        List<String> current = new ArrayList<>(args);
        String previous = "";
        for (int i = 0; i < end; i++) {
            String[] parts = args.get(i).split("=", 2);
            boolean isOption = parts[0].startsWith("--") && !previous.equals("--arg");
            String option = isOption ? resolve(Kind.OPTION, parts[0]) : previous;
            if (isOption && parts.length == 1) {
                current.set(i, option);
                previous = option;
                continue;
            }
            String rawValue = isOption ? parts[1] : args.get(i);
            String value = ratis && option.equals("--set") ? resolve(Kind.SETTING, rawValue) : value(option, rawValue);
            current.set(i, isOption ? option + "=" + value : value);
            previous = "";
        }
        return List.copyOf(current);
    }

    /** Returns the index of the subcommand in a command line, or the number of arguments if there is no subcommand. */
    public static int commandIndex(List<String> args) {
        int index =
                !args.isEmpty() && (args.get(0).equals("schism") || args.get(0).endsWith("/schism")) ? 1 : 0;
        while (index < args.size() && args.get(index).startsWith("-")) {
            index += resolve(Kind.OPTION, args.get(index)).equals("--plugin") ? 2 : 1;
        }
        return Math.min(index, args.size());
    }

    /** Returns the value of {@code --system}, or its default. */
    private static String system(List<String> args) {
        for (int i = 0; i < args.size(); i++) {
            if (args.get(i).startsWith("--system=")) {
                return args.get(i).substring("--system=".length());
            }
            if (args.get(i).equals("--system") && i + 1 < args.size()) {
                return args.get(i + 1);
            }
        }
        return "ratis";
    }

    private static boolean isRatis(String system) {
        return resolve(Kind.SYSTEM, system).equals("ratis");
    }

    private static String eachItem(String list, UnaryOperator<String> translate) {
        return Arrays.stream(list.split(",", -1)).map(translate).collect(Collectors.joining(","));
    }
}
