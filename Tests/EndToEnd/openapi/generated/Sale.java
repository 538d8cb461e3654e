// Uses the client that OpenAPI Generator makes for Java. test_generated_clients.py has the rules.

import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.regex.Pattern;
import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

public class Sale {
    static final ApiClient client = new ApiClient();

    static Hold hold(String event, String key, String seat) throws ApiException {
        var wanted = new HoldRequest().clientReservationId(key).userId("Jürgen Weiß");
        wanted.setSeatIds(Set.of(seat));
        return new BuyersApi(client).hold(event, wanted, null, null, null, null);
    }

    static void sell(String url, String key) throws Exception {
        client.updateBaseUri(url);
        client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + key));
        var buyers = new BuyersApi(client);
        var organizers = new OrganizersApi(client);
        var row = new RowRequest().id("A").seats(new SeatRange().from(1L).to(6L));
        var stalls = new SectionRequest().id("S").name("Stalls").rows(List.of(row));
        var hall = new VenueRequest().name("Hall").sections(List.of(stalls));
        var show = new EventRequest().name("Größe € 🎭").description("One\n\tTwo")
            .venueId(organizers.createVenue("venue", hall, null, null, null).getVenueId())
            .startsAt(OffsetDateTime.parse("2087-01-16T19:30:00Z"))
            .currency("EUR").prices(Map.of("*", 5000000000L));
        var event = organizers.createEvent("event", show, null, null, null);
        var id = event.getEventId();
        System.out.println("event " + event.getName());

        var byCard = new Purchase().paymentToken("tok_visa");
        var paid = buyers.purchase(
            hold(id, "first", "S-A-1").getHoldId(), byCard, "pay-1", null, "call-1", null);
        System.out.println("order " + paid.getStatus() + " " + paid.getAmount());
        var later = new Purchase().paying(new MoneyExpected().seconds(600L));
        var pending = buyers.purchase(
            hold(id, "second", "S-A-2").getHoldId(), later, "pay-2", null, null, null);
        var payment = (String) pending.getAdditionalProperty("payment_id");
        System.out.println("order " + pending.getStatus() + " " + payment.substring(0, 4));
        try {
            hold(id, "third", "S-A-1");
        } catch (ApiException refusal) {
            var body = refusal.getResponseBody();
            var problem = client.getObjectMapper().readValue(body, Problem.class);
            var seat = problem.getConflicts().get(0).getSeatId();
            System.out.println("refused " + problem.getCode() + " " + seat);
        }

        var sellers = new SellersApi(client);
        for (var change : sellers.listChanges(null, null, null, null, null, null).getData()) {
            System.out.println("change " + change.getType());
        }
        var orders = sellers.listEventOrders(id, null, null, null, null, null, null, null, null);
        System.out.println("orders " + orders.getData().size());
        var seatMap = buyers.readSeatMap(id, null, null, null, null, null, null);
        System.out.println("booked " + seatMap.getAvailability().getCounts().getBooked());
        System.out.println("metrics " + new MonitoringApi(client).metrics(null).charAt(0));
    }

    static void decode() throws Exception {
        var mapper = client.getObjectMapper();
        for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
            var words = lines.nextLine().split(" ", 2);
            if (words[0].equals("pattern")) {
                System.out.println(Pattern.compile(words[1]).flags());
            } else {
                var type = Class.forName("org.openapitools.client.model." + words[0]);
                System.out.println(mapper.writeValueAsString(mapper.readValue(words[1], type)));
            }
        }
    }

    public static void main(String[] words) throws Exception {
        if (words[0].equals("sell")) {
            sell(words[1], words[2]);
        } else {
            decode();
        }
    }
}
