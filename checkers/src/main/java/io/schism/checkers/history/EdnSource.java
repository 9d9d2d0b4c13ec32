package io.schism.checkers.history;

import io.schism.checkers.history.HistoryReader.OperationSource;
import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/** Reads operations in Jepsen's EDN format: a vector or list of maps, or a sequence of top-level maps. */
final class EdnSource implements OperationSource {
    private final String name;
    private final EdnParser parser;
    private final OperationFields fields;
    private boolean started;
    /** The closing bracket of the enclosing vector or list, or 0 if the operations are top-level maps. */
    private char closingBracket;

    private boolean ended;
    private long nextIndex;

    EdnSource(String name, Reader in, OperationFields fields) {
        this.name = name;
        this.parser = new EdnParser(name, in);
        this.fields = fields;
    }

    @Override
    public @Nullable Operation next() throws IOException {
        if (ended) {
            return null;
        }
        int first = started ? parser.peekUntagged() : begin();
        long line = parser.line();
        long column = parser.column();
        if (atEnd(first, line, column)) {
            ended = true;
            return null;
        }
        if (first != '{') {
            throw MalformedHistoryException.at(
                    name,
                    line,
                    column,
                    "expected an operation map such as {:process 0, :type :invoke, :f :read, :value nil}; remove any other text"
                            + Format.hintAt(nextIndex));
        }
        parser.beginOperation();
        parser.consume();
        fields.clear();
        while (!parser.consumeClosingBracket('}')) {
            String field = parser.key();
            Object value = parser.valueOf(field);
            fields.set(field, value, parser.problem());
        }
        try {
            return fields.operation(nextIndex++);
        } catch (MalformedHistoryException e) {
            throw MalformedHistoryException.at(name, line, column, e.getMessage() + Format.hintAt(nextIndex - 1));
        }
    }

    private int begin() throws IOException {
        started = true;
        int first = parser.peekUntagged();
        if (first != '[' && first != '(') {
            return first;
        }
        closingBracket = first == '[' ? ']' : ')';
        parser.consume();
        return parser.peekUntagged();
    }

    private boolean atEnd(int first, long line, long column) throws IOException {
        if (closingBracket == 0) {
            return first == EdnParser.END;
        }
        if (first == EdnParser.END) {
            throw MalformedHistoryException.at(
                    name,
                    line,
                    column,
                    "the list of operations has no closing " + closingBracket
                            + "; add it, or check whether the file is truncated");
        }
        if (first != closingBracket) {
            return false;
        }
        parser.consume();
        if (parser.peek() != EdnParser.END) {
            throw MalformedHistoryException.at(
                    name, parser.line(), parser.column(), "unexpected content after the last operation; remove it");
        }
        return true;
    }
}
