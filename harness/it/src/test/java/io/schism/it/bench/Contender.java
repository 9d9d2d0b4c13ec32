package io.schism.it.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A program that the benchmark times.
 *
 * @param directory holds the files that only this program reads and writes
 */
record Contender(Role role, Path program, Path directory) {
    enum Role {
        THIS("this build"),
        OTHER("other build"),
        PEER("Porcupine");

        final String label;

        Role(String label) {
            this.label = label;
        }
    }

    ProcessBuilder command(Object... arguments) {
        List<String> command = Stream.concat(Stream.of(program), Stream.of(arguments))
                .map(String::valueOf)
                .toList();
        return new ProcessBuilder(new ArrayList<>(command)).directory(directory.toFile());
    }
}
