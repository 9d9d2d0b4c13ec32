package io.schism.results.spi.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the colors of {@code page.css} in the light scheme (0) and the dark one (1). */
class PaletteTest {
    private static final List<String> MEANINGS =
            List.of("ok", "precondition", "unavailable", "info", "fault", "leader", "mark");

    /** Simulations of full dichromacy in linear RGB, from Machado, Oliveira and Fernandes (2009). */
    private static final Map<String, double[]> VISION = Map.of(
            "normal", new double[] {1, 0, 0, 0, 1, 0, 0, 0, 1},
            "protanopia", new double[] {.152, 1.053, -.205, .115, .786, .099, -.004, -.048, 1.052},
            "deuteranopia", new double[] {.367, .861, -.228, .280, .673, .047, -.012, .043, .969},
            "tritanopia", new double[] {1.256, -.077, -.179, -.078, .931, .148, .005, .691, .304});

    /** Converts linear sRGB to CIE XYZ, relative to white. */
    private static final double[] XYZ = {.4339, .3762, .1899, .2126, .7152, .0722, .0177, .1095, .8728};

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void meaningsStayDistinctWithColorBlindness(int scheme) throws IOException {
        for (String one : MEANINGS) {
            for (String other : MEANINGS.subList(0, MEANINGS.indexOf(one))) {
                for (Map.Entry<String, double[]> vision : VISION.entrySet()) {
                    double[] a = lab(apply(vision.getValue(), color(one, scheme)));
                    double[] b = lab(apply(vision.getValue(), color(other, scheme)));
                    assertThat(Math.hypot(a[0] - b[0], Math.hypot(a[1] - b[1], a[2] - b[2])))
                            .as("CIE76 distance of %s and %s with %s", one, other, vision.getKey())
                            .isGreaterThan(15);
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void textHasTheContrastThatWcagRequires(int scheme) throws IOException {
        double paper = apply(XYZ, color("paper", scheme))[1] + .05;
        for (String name : List.of("ink", "muted", "ok", "unavailable", "info-text", "fault", "mark")) {
            double text = apply(XYZ, color(name, scheme))[1] + .05;
            assertThat(Math.max(paper / text, text / paper)).as(name).isGreaterThan(4.5);
        }
    }

    /** Returns a color in linear RGB. */
    private static double[] color(String name, int scheme) throws IOException {
        try (InputStream css = PaletteTest.class.getResourceAsStream("page.css")) {
            String hex = Pattern.compile("--" + name + ": #(\\w{6});")
                    .matcher(new String(css.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .toList()
                    .get(scheme)
                    .group(1);
            return IntStream.range(0, 3)
                    .mapToDouble(i -> Integer.parseInt(hex, 2 * i, 2 * i + 2, 16) / 255.0)
                    .map(value -> value <= .04045 ? value / 12.92 : Math.pow((value + .055) / 1.055, 2.4))
                    .toArray();
        }
    }

    private static double[] apply(double[] matrix, double[] color) {
        return IntStream.range(0, 3)
                .mapToDouble(
                        i -> matrix[3 * i] * color[0] + matrix[3 * i + 1] * color[1] + matrix[3 * i + 2] * color[2])
                .map(value -> Math.max(0, Math.min(1, value)))
                .toArray();
    }

    private static double[] lab(double[] rgb) {
        double[] f = Arrays.stream(apply(XYZ, rgb))
                .map(t -> t > .008856 ? Math.cbrt(t) : 7.787 * t + 16 / 116.0)
                .toArray();
        return new double[] {116 * f[1] - 16, 500 * (f[0] - f[1]), 200 * (f[1] - f[2])};
    }
}
