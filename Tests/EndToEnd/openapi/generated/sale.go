// Uses the client that OpenAPI Generator makes for Go. test_generated_clients.py has the rules.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"time"

	holdfast "github.com/GIT_USER_ID/GIT_REPO_ID"
)

// must returns a call's result, and ends the program if the call has failed.
func must[Result any](result Result, _ *http.Response, err error) Result {
	if answer, ok := err.(*holdfast.GenericOpenAPIError); ok {
		panic(fmt.Sprintf("%v: %s", err, answer.Body()))
	} else if err != nil {
		panic(err)
	}
	return result
}

func sell(url, key string) {
	configuration := holdfast.NewConfiguration()
	configuration.Servers = holdfast.ServerConfigurations{{URL: url}}
	client := holdfast.NewAPIClient(configuration)
	ctx := context.WithValue(context.Background(), holdfast.ContextAccessToken, key)

	stalls := holdfast.NewSectionRequest("S", "Stalls")
	seats := holdfast.SeatRangeAsRowRequestSeats(holdfast.NewSeatRange(1, 6))
	stalls.SetRows([]holdfast.RowRequest{*holdfast.NewRowRequest("A", seats)})
	venue := must(client.OrganizersAPI.CreateVenue(ctx).IdempotencyKey("venue").
		VenueRequest(*holdfast.NewVenueRequest("Hall", []holdfast.SectionRequest{*stalls})).Execute())
	show := holdfast.NewEventRequest("Größe € 🎭", venue.VenueId,
		time.Date(2087, 1, 16, 19, 30, 0, 0, time.UTC), "EUR", map[string]int64{"*": 5000000000})
	show.SetDescription("One\n\tTwo")
	event := must(client.OrganizersAPI.CreateEvent(ctx).IdempotencyKey("event").
		EventRequest(*show).Execute())
	fmt.Println("event", event.Name)

	hold := func(key, seat string) (*holdfast.Hold, *http.Response, error) {
		wanted := holdfast.NewHoldRequest(key, "Jürgen Weiß")
		wanted.SetSeatIds([]string{seat})
		return client.BuyersAPI.Hold(ctx, event.EventId).HoldRequest(*wanted).Execute()
	}
	byCard, later := holdfast.NewPurchase(), holdfast.NewPurchase()
	byCard.SetPaymentToken("tok_visa")
	paid := must(client.BuyersAPI.Purchase(ctx, must(hold("first", "S-A-1")).HoldId).
		Purchase(*byCard).IdempotencyKey("pay-1").HoldfastCall("call-1").Execute())
	fmt.Println("order", paid.Status, paid.Amount)
	later.SetPaying(holdfast.MoneyExpected{})
	pending := must(client.BuyersAPI.Purchase(ctx, must(hold("second", "S-A-2")).HoldId).
		Purchase(*later).IdempotencyKey("pay-2").Execute())
	fmt.Println("order", pending.Status, pending.AdditionalProperties["payment_id"].(string)[:4])
	_, _, err := hold("third", "S-A-1")
	problem := err.(*holdfast.GenericOpenAPIError).Model().(holdfast.Problem)
	fmt.Println("refused", problem.Code, problem.Conflicts[0].SeatId)

	for _, change := range must(client.SellersAPI.ListChanges(ctx).Execute()).Data {
		fmt.Println("change", change.Type)
	}
	orders := must(client.SellersAPI.ListEventOrders(ctx, event.EventId).Execute())
	fmt.Println("orders", len(orders.Data))
	seatMap := must(client.BuyersAPI.ReadSeatMap(ctx, event.EventId).Execute())
	fmt.Println("booked", seatMap.Availability.Counts.Booked)
	fmt.Println("metrics", must(client.MonitoringAPI.Metrics(ctx).Execute())[:1])
}

// decode gets `models` from a file that the test writes, because Go can't find a type by its name.
func decode() {
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<24)
	for lines.Scan() {
		name, text, _ := strings.Cut(lines.Text(), " ")
		if name == "pattern" {
			fmt.Println(regexp.MustCompile(text).NumSubexp())
			continue
		}
		model := models[name]()
		if err := json.Unmarshal([]byte(text), model); err != nil {
			panic(fmt.Sprintf("%s: %v", name, err))
		}
		if err := json.NewEncoder(os.Stdout).Encode(model); err != nil {
			panic(fmt.Sprintf("%s: %v", name, err))
		}
	}
}

func main() {
	if os.Args[1] == "sell" {
		sell(os.Args[2], os.Args[3])
	} else {
		decode()
	}
}
