package interlock.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import interlock.v1.DecisionOuterClass;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class AttributesTest {
  @Test
  void missingCalendarMonthsAreNotZero() {
    DecisionOuterClass.Attributes.Builder message = DecisionOuterClass.Attributes.newBuilder();
    message.addOverdueBuilder().setMonths(3);
    message.addOverdueBuilder().setMonths(6).setCalendarMonths(2);
    Attributes found = new Attributes(message.build());
    assertEquals(OptionalInt.empty(), found.overdue(3).calendarMonths());
    assertEquals(OptionalInt.of(2), found.overdue(6).calendarMonths());
  }
}
