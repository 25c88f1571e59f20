# Books a trip with the services of travel-services.py. docs/use/sagas.md says how to run it.
name: travel
deadline: 10m
inputs:
  traveller: text
  city: text
  price: {type: number, default: 400}

steps:
  - name: trip
    sql:
      statement: INSERT INTO trips (id, traveller, state) VALUES ($1, $2, 'pending')
      parameters: ["${saga.id}", "${input.traveller}"]
    compensate:
      sql:
        statement: UPDATE trips SET state = 'cancelled' WHERE id = $1
        parameters: ["${saga.id}"]

  - parallel:
      - name: flight
        http:
          url: http://127.0.0.1:7601/bookings
          body: &order {trip: "${saga.id}", city: "${input.city}"}
          timeout: 2s
        compensate:
          http: {url: "http://127.0.0.1:7601/cancellations", timeout: 2s}

      - name: hotel
        http:
          url: http://127.0.0.1:7602/bookings
          body: *order
          timeout: 2s
        compensate:
          http: {url: "http://127.0.0.1:7602/cancellations", timeout: 2s}

  - name: payment
    pivot: true # once the card is charged, the saga only goes forward
    http:
      url: http://127.0.0.1:7603/bookings
      body: {trip: "${saga.id}", amount: "${input.price}"}
      timeout: 2s

  - name: confirm
    sql:
      statement: UPDATE trips SET state = 'booked', flight = $2, hotel = $3 WHERE id = $1
      parameters: ["${saga.id}", "${steps.flight.number}", "${steps.hotel.number}"]
      expect_rows: 1

  - name: miles
    transaction:
      - add: {table: miles, key: "${input.traveller}", amount: "${input.price}"}
