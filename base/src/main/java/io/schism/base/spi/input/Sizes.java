package io.schism.base.spi.input;

import io.schism.base.InputException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats sizes as options and test files write them. Thread-safe. */
public final class Sizes {

    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,6}(?:\\.\\d{1,3})?) ?([KMGT])B?");

    private Sizes() {}

    /**
     * Parses the value of an option such as {@code 500MB}, in decimal units, and returns it in bytes.
     *
     * @param option the name of the option, for the error message
     * @throws InputException if the text is not a size
     */
    public static long parse(String option, String text) {
        if (text.equals("0")) {
            return 0;
        }
        Matcher size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            throw new InputException(option + " (" + text + ") is not a size; write it as 500MB, 20GB or 1TB");
        }
        return new BigDecimal(size.group(1))
                .scaleByPowerOfTen(3 * ("KMGT".indexOf(size.group(2)) + 1))
                .longValue();
    }

    /** Formats a size exactly, in the largest unit that divides it. */
    public static String format(long bytes) {
        if (bytes % 1000 != 0) {
            return BigDecimal.valueOf(bytes, 3) + "kB";
        }
        long amount = bytes;
        int unit = 0;
        while (amount != 0 && amount % 1000 == 0 && unit < UNITS.size() - 1) {
            amount /= 1000;
            unit++;
        }
        return amount == 0 ? "0" : amount + UNITS.get(unit);
    }
}
