package io.schism.nemesis.plan;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * The name of a fault variant as {@code --faults} accepts it. A variant that is named after a {@link Target} follows an
 * {@code @}, as in {@code kill@leader}; any other variant follows a colon, as in {@code clock:bump}.
 *
 * @param fault the fault family
 * @param variant the variant, or an empty string for the whole family
 */
public record FaultLabel(String fault, String variant) {
    private static final Pattern SEPARATOR = Pattern.compile("[:@]");

    /** Splits a label at its first colon or {@code @}. Does not check that the fault exists. */
    public static FaultLabel parse(String label) {
        String[] names = SEPARATOR.split(label, 2);
        return new FaultLabel(names[0], names.length > 1 ? names[1] : "");
    }

    /** Returns the label of a variant. */
    public static String of(String fault, String variant) {
        return new FaultLabel(fault, variant).toString();
    }

    @Override
    public String toString() {
        boolean isTarget =
                Arrays.stream(Target.values()).anyMatch(target -> target.id().equals(variant));
        return variant.isEmpty() ? fault : fault + (isTarget ? "@" : ":") + variant;
    }
}
