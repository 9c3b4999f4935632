package interlock.examples.loans;

/** Identity numbers that are well-formed and of nobody. People 1 to 13 are the sandbox's. */
final class IdNumbers {
  private static final int[] WEIGHTS = {7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2};

  private IdNumbers() {}

  static String number(int person) {
    String digits = "99999919900101%03d".formatted(person);
    int sum = 0;
    for (int i = 0; i < WEIGHTS.length; i++) {
      sum += WEIGHTS[i] * (digits.charAt(i) - '0');
    }
    return digits + "10X98765432".charAt(sum % 11);
  }
}
