package interlock.client;

import interlock.v1.CustomersGrpc;
import interlock.v1.CustomersOuterClass.AddCustomersRequest;
import interlock.v1.CustomersOuterClass.AddCustomersResponse;
import interlock.v1.CustomersOuterClass.CustomerWarning;
import interlock.v1.CustomersOuterClass.ListCustomersRequest;
import interlock.v1.CustomersOuterClass.ListCustomersResponse;
import interlock.v1.CustomersOuterClass.RefusedCustomer;
import interlock.v1.CustomersOuterClass.RemoveCustomersRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the node who this platform's customers are, in requests of a thousand. */
final class Customers {
  private static final Logger LOG = LoggerFactory.getLogger(InterlockClient.class);
  static final int BATCH = 1_000;
  private static final int PAGE = 10_000;

  private final Node node;
  private final Duration deadline;

  Customers(Node node, Duration deadline) {
    this.node = node;
    this.deadline = deadline;
  }

  AddedCustomers add(Collection<Customer> customers) {
    return send(customers, AddCustomersRequest.newBuilder().setPartial(true).build());
  }

  AddedCustomers correct(Collection<Customer> customers) {
    return send(
        customers, AddCustomersRequest.newBuilder().setPartial(true).setCorrection(true).build());
  }

  private AddedCustomers send(Collection<Customer> customers, AddCustomersRequest options) {
    int added = 0;
    int changed = 0;
    int unchanged = 0;
    Map<Integer, String> refused = new TreeMap<>();
    Map<Integer, List<String>> warnings = new TreeMap<>();
    int first = 0;
    for (List<Customer> batch : batches(customers)) {
      AddCustomersRequest.Builder request = options.toBuilder();
      batch.forEach(customer -> request.addCustomers(customer.message()));
      AddCustomersResponse response = call(CustomersGrpc.getAddCustomersMethod(), request.build());
      added += response.getAdded();
      changed += response.getChanged();
      unchanged += response.getUnchanged();
      for (RefusedCustomer one : response.getRefusedList()) {
        refused.put(first + one.getIndex(), one.getWhy());
      }
      for (CustomerWarning one : response.getWarningsList()) {
        warnings.computeIfAbsent(first + one.getIndex(), at -> new ArrayList<>()).add(one.getWhy());
      }
      first += batch.size();
    }
    if (!refused.isEmpty()) {
      LOG.warn("{} customers were refused, and no decision on them will be told", refused.size());
    }
    return new AddedCustomers(added, changed, unchanged, refused, warnings);
  }

  int remove(Collection<String> references) {
    int removed = 0;
    for (List<String> batch : batches(references)) {
      RemoveCustomersRequest request =
          RemoveCustomersRequest.newBuilder().addAllReferences(batch).build();
      removed += call(CustomersGrpc.getRemoveCustomersMethod(), request).getRemoved();
    }
    return removed;
  }

  List<KnownCustomer> list(Collection<String> references) {
    List<KnownCustomer> customers = new ArrayList<>();
    for (List<String> batch : batches(references)) {
      new Pages(ListCustomersRequest.newBuilder().addAllReferences(batch).setPageSize(PAGE))
          .forEachRemaining(customers::add);
    }
    return customers;
  }

  Iterable<KnownCustomer> list() {
    return () -> new Pages(ListCustomersRequest.newBuilder().setPageSize(PAGE));
  }

  boolean isEmpty() {
    return !new Pages(ListCustomersRequest.newBuilder().setPageSize(1)).hasNext();
  }

  private <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
    return Futures.join(
        Retry.run(node.timer(), deadline, left -> node.call(method, request, left)));
  }

  static <T> List<List<T>> batches(Collection<T> all) {
    List<T> list = new ArrayList<>(all);
    List<List<T>> batches = new ArrayList<>();
    for (int from = 0; from < list.size(); from += BATCH) {
      batches.add(list.subList(from, Math.min(from + BATCH, list.size())));
    }
    return batches;
  }

  /** Asks for the next page when the one before has been read. */
  private final class Pages implements Iterator<KnownCustomer> {
    private final ListCustomersRequest.Builder request;
    private Iterator<interlock.v1.CustomersOuterClass.KnownCustomer> page =
        Collections.emptyIterator();
    private boolean isLast;

    Pages(ListCustomersRequest.Builder request) {
      this.request = request;
    }

    @Override
    public boolean hasNext() {
      while (!page.hasNext() && !isLast) {
        ListCustomersResponse response =
            call(CustomersGrpc.getListCustomersMethod(), request.build());
        page = response.getCustomersList().iterator();
        request.setPageToken(response.getNextPageToken());
        isLast = response.getNextPageToken().isEmpty();
      }
      return page.hasNext();
    }

    @Override
    public KnownCustomer next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      return new KnownCustomer(page.next());
    }
  }
}
