<?php
// Uses the client that OpenAPI Generator makes for PHP. test_generated_clients.py has the rules.

use OpenAPI\Client\Api\{BuyersApi, MonitoringApi, OrganizersApi, SellersApi};
use OpenAPI\Client\{ApiException, Configuration, Model, ObjectSerializer};

function sell(string $url, string $key): void
{
    $configuration = (new Configuration())->setHost($url)->setAccessToken($key);
    $buyers = new BuyersApi(null, $configuration);
    $organizers = new OrganizersApi(null, $configuration);
    $range = new Model\SeatRange(['from' => 1, 'to' => 6]);
    $rows = [
        new Model\RowRequest(['id' => 'A', 'seats' => $range]),
        new Model\RowRequest(['id' => 'B', 'seats' => ['1', null, '2']]),
    ];
    $stalls = new Model\SectionRequest(['id' => 'S', 'name' => 'Stalls', 'rows' => $rows]);
    $venue = $organizers->createVenue(
        'venue', new Model\VenueRequest(['name' => 'Hall', 'sections' => [$stalls]]));
    // Unlike the constructors, the setters check patterns.
    $event = $organizers->createEvent('event', (new Model\EventRequest())
        ->setName('Größe € 🎭')->setDescription("One\n\tTwo")
        ->setVenueId($venue->getVenueId())
        ->setStartsAt(new DateTime('2087-01-16T19:30:00Z'))->setCurrency('EUR')
        ->setPrices(['*' => 5000000000]));
    $id = $event->getEventId();
    echo "event {$event->getName()}\n";

    $hold = fn (string $key, string $seat) => $buyers->hold($id, (new Model\HoldRequest())
        ->setClientReservationId($key)->setUserId('Jürgen Weiß')->setSeatIds([$seat]));
    $paid = $buyers->purchase(
        $hold('first', 'S-A-1')->getHoldId(), new Model\Purchase(['payment_token' => 'tok_visa']),
        idempotency_key: 'pay-1', holdfast_call: 'call-1');
    echo "order {$paid->getStatus()} {$paid->getAmount()}\n";
    $pending = $buyers->purchase(
        $hold('second', 'S-B-2')->getHoldId(), new Model\Purchase(['paying' => ['seconds' => 600]]),
        idempotency_key: 'pay-2');
    echo "order {$pending->getStatus()} ", substr($pending->getPaymentId(), 0, 4), "\n";
    try {
        $hold('third', 'S-A-1');
    } catch (ApiException $refusal) {
        $problem = $refusal->getResponseObject();
        echo "refused {$problem->getCode()} {$problem->getConflicts()[0]->getSeatId()}\n";
    }

    $sellers = new SellersApi(null, $configuration);
    foreach ($sellers->listChanges()->getData() as $change) {
        echo "change {$change->getType()}\n";
    }
    echo 'orders ', count($sellers->listEventOrders($id)->getData()), "\n";
    echo "booked {$buyers->readSeatMap($id)->getAvailability()->getCounts()->getBooked()}\n";
    echo 'metrics ', (new MonitoringApi(null, $configuration))->metrics()[0], "\n";
}

function decode(): void
{
    while ($line = fgets(STDIN)) {
        [$name, $json] = explode(' ', $line, 2);
        if ($name === 'pattern') {
            echo preg_match('/' . trim($json) . '/', ''), "\n";
        } else {
            $model = ObjectSerializer::deserialize($json, "OpenAPI\\Client\\Model\\$name");
            echo json_encode($model), "\n";
        }
    }
}

$argv[1] === 'sell' ? sell($argv[2], $argv[3]) : decode();
