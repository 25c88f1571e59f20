name: payment
steps:
  - name: hold
    sql:
      - statement: UPDATE payment SET state = 'charging' WHERE id = $1
        parameters: ["${saga.id}"]
    compensate:
      sql:
        - statement: UPDATE payment SET state = 'declined' WHERE id = $1
          parameters: ["${saga.id}"]
        - statement: UPDATE stock SET pieces = pieces + 1 WHERE product = (SELECT product FROM payment WHERE id = $1)
          parameters: ["${saga.id}"]
    retry: {attempts: 1000} # a step that is given up is not compensated, and the stock would stay taken
  - name: charge
    pivot: true
    http:
      url: BANK/charges/${input.customer}
  - name: confirm
    sql:
      - statement: UPDATE payment SET state = 'paid' WHERE id = $1
        parameters: ["${saga.id}"]
