package interlock.client;

import interlock.v1.LoansGrpc;
import interlock.v1.LoansOuterClass.GetLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansRequest;
import interlock.v1.LoansOuterClass.ReportLoansResponse;
import interlock.v1.PlatformOuterClass;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reports and reads loans, one batch after another. */
final class Loans {
  private final Writes writes;

  Loans(Writes writes) {
    this.writes = writes;
  }

  CompletableFuture<List<LoanOutcome>> report(Collection<LoanReport> reports, LoanOptions options) {
    return send(LoansGrpc.getReportLoansMethod(), reports, options)
        .thenApply(outcomes -> checked(outcomes, options));
  }

  CompletableFuture<List<LoanOutcome>> preview(
      Collection<LoanReport> reports, LoanOptions options) {
    return send(LoansGrpc.getPreviewLoansMethod(), reports, options);
  }

  CompletableFuture<Map<String, Loan>> get(Collection<String> numbers) {
    Map<String, Loan> loans = new LinkedHashMap<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (List<String> batch : Customers.batches(numbers)) {
      GetLoansRequest request = GetLoansRequest.newBuilder().addAllLoans(batch).build();
      done =
          done.thenCompose(previous -> writes.call(LoansGrpc.getGetLoansMethod(), request, null))
              .thenAccept(
                  page -> page.getLoansList().forEach(it -> loans.put(it.getLoan(), new Loan(it))));
    }
    return done.thenApply(last -> loans);
  }

  private CompletableFuture<List<LoanOutcome>> send(
      MethodDescriptor<ReportLoansRequest, ReportLoansResponse> method,
      Collection<LoanReport> reports,
      LoanOptions options) {
    List<LoanOutcome> outcomes = new ArrayList<>();
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (List<LoanReport> batch : Customers.batches(reports)) {
      ReportLoansRequest request = request(batch, options).build();
      done =
          done.thenCompose(previous -> writes.call(method, request, options.deadline))
              .thenAccept(response -> outcomes.addAll(read(batch, response)));
    }
    return done.thenApply(last -> outcomes);
  }

  static ReportLoansRequest.Builder request(List<LoanReport> batch, LoanOptions options) {
    ReportLoansRequest.Builder request =
        ReportLoansRequest.newBuilder()
            .setOverQuota(PlatformOuterClass.OverQuota.valueOf("OVER_QUOTA_" + options.overQuota));
    for (LoanReport report : batch) {
      if (options.isBackfill) {
        request.addBackfill(report.message());
      } else {
        request.addLoans(report.message());
      }
    }
    return request;
  }

  static List<LoanOutcome> read(List<LoanReport> batch, ReportLoansResponse response) {
    if (response.getOutcomesCount() != batch.size()) {
      throw new InterlockException(
          "UNKNOWN", "expected " + batch.size() + " outcomes, got " + response.getOutcomesCount());
    }
    List<LoanOutcome> outcomes = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      String loan = batch.get(i).message().getLoan();
      outcomes.add(new LoanOutcome(loan, response.getOutcomes(i), response.getMeasuresHidden()));
    }
    return outcomes;
  }

  /** The outcomes that the caller did not allow. */
  static List<LoanOutcome> failed(List<LoanOutcome> outcomes, LoanOptions options) {
    return outcomes.stream()
        .filter(outcome -> !outcome.isOk() && !options.allowed.contains(outcome.result()))
        .toList();
  }

  private static List<LoanOutcome> checked(List<LoanOutcome> outcomes, LoanOptions options) {
    List<LoanOutcome> failed = failed(outcomes, options);
    if (!failed.isEmpty()) {
      throw new LoansNotAppliedException(outcomes, failed, null);
    }
    return outcomes;
  }
}
