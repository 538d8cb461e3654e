// Sells two seats with the client that OpenAPI Generator makes of the API's description.
//
// Usage: sale URL KEY
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	holdfast "example/holdfast"
)

// done ends the program if a call has failed.
func done(what string, err error) {
	if err == nil {
		return
	}
	if answer, ok := err.(*holdfast.GenericOpenAPIError); ok {
		err = fmt.Errorf("%w: %s", err, answer.Body())
	}
	fmt.Fprintf(os.Stderr, "error: %s: %v\n", what, err)
	os.Exit(1)
}

func main() {
	configuration := holdfast.NewConfiguration()
	configuration.Servers = holdfast.ServerConfigurations{{URL: os.Args[1]}}
	client := holdfast.NewAPIClient(configuration)
	ctx := context.WithValue(context.Background(), holdfast.ContextAccessToken, os.Args[2])
	run := fmt.Sprint(time.Now().UnixNano())

	seats := holdfast.SeatRangeAsRowRequestSeats(holdfast.NewSeatRange(1, 6))
	stalls := holdfast.NewSectionRequest("STALLS", "Stalls")
	stalls.SetRows([]holdfast.RowRequest{*holdfast.NewRowRequest("A", seats)})
	venue, _, err := client.OrganizersAPI.CreateVenue(ctx).IdempotencyKey("venue-" + run).
		VenueRequest(*holdfast.NewVenueRequest(
			"Go's Hall", []holdfast.SectionRequest{*stalls})).Execute()
	done("a venue", err)
	start := time.Now().AddDate(0, 1, 0).UTC()
	event, _, err := client.OrganizersAPI.CreateEvent(ctx).IdempotencyKey("event-" + run).
		EventRequest(*holdfast.NewEventRequest(
			"Go's Concert", venue.VenueId, start, "EUR", map[string]int64{"*": 4500})).Execute()
	done("an event", err)
	wanted := holdfast.NewHoldRequest(run, "u-1")
	wanted.SetSeatIds([]string{"STALLS-A-1", "STALLS-A-2"})
	hold, _, err := client.BuyersAPI.Hold(ctx, event.EventId).HoldRequest(*wanted).Execute()
	done("a hold", err)
	purchase := holdfast.NewPurchase()
	purchase.SetPaymentToken("tok_visa")
	purchase.SetIdempotencyKey(run)
	order, _, err := client.BuyersAPI.Purchase(ctx, hold.HoldId).Purchase(*purchase).Execute()
	done("an order", err)
	if order.Status != "confirmed" || order.Amount != 9000 || len(order.SeatIds) != 2 {
		fmt.Fprintf(os.Stderr, "error: not what was bought: %+v\n", order)
		os.Exit(1)
	}
	fmt.Println(order.OrderId)
}
