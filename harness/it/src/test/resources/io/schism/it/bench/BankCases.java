import static java.nio.charset.StandardCharsets.UTF_8;

import io.schism.ratis.Ratis;

/** Tests the bank of the examples without a cluster. Arguments: the number of cases, and the seed. */
public final class BankCases {
    public static void main(String[] arguments) {
        Ratis.application(directory -> new Bank(false))
                .command("open", (any, bank) -> "open " + any.name())
                .command("close", (any, bank) -> "close " + any.of(bank.accounts()))
                .command("move", (any, bank) -> "move " + any.of(bank.accounts()) + " " + any.name() + " " + any.upTo(2))
                .query("balance", (any, bank) -> any.name())
                .rejectedIf((request, response) -> new String(response, UTF_8).startsWith("error"))
                .check()
                .cases(Integer.parseInt(arguments[0]))
                .seed(Long.parseLong(arguments[1]))
                .timeLimit(java.time.Duration.ofHours(1))
                .verify();
    }
}
