- id: toy-amnesia
  reason: A restart loses all writes
  symptoms:
    - anomaly: G-single-item-realtime
      needs: restart

- id: toy-gap
  reason: The log has a gap
  match:
    - anomaly: internal-error*

- id: toy-stall
  reason: A write gets no response
  symptoms:
    - anomaly: no-progress (unanswered write)

- id: toy-trigger
  reason: A crash that is listed with its trigger
  symptoms:
    - anomaly: failed-restart*
      needs: restart
