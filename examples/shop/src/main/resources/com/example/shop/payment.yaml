name: payment
steps:
  - name: hold
    sql:
      - statement: UPDATE purchase SET state = 'charging' WHERE id = $1
        parameters: ["${saga.id}"]
    compensate:
      sql:
        - statement: UPDATE purchase SET state = 'declined' WHERE id = $1
          parameters: ["${saga.id}"]
        - statement: UPDATE product SET stock = stock + 1 WHERE name = (SELECT product_name FROM purchase WHERE id = $1)
          parameters: ["${saga.id}"]
    retry: {attempts: 1000} # a step that is given up is not compensated, and the stock would stay taken
  - name: charge
    pivot: true
    http:
      url: BANK/charges/${input.customer}
  - name: confirm
    sql:
      - statement: UPDATE purchase SET state = 'paid' WHERE id = $1
        parameters: ["${saga.id}"]
