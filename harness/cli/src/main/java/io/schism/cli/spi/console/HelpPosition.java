package io.schism.cli.spi.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Positions a {@link Subcommand} in {@code schism --help}. Commands are listed in ascending order, and those without
 * this annotation come last. Schism's own commands use multiples of ten.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface HelpPosition {
    int value();

    Group group() default Group.OTHER;

    /** The sections of the help, in their order. */
    enum Group {
        START("Start here"),
        INVESTIGATE("Investigate a run"),
        EXPERIMENT("Experiment"),
        OWN_SYSTEM("Test your own code"),
        SET_UP("Set up"),
        OTHER("Other commands");

        private final String heading;

        Group(String heading) {
            this.heading = heading;
        }

        public String heading() {
            return heading;
        }
    }
}
