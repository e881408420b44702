package budget

import (
	"net/http"
	"slices"
	"time"
)

const (
	// replyFactor is the memory for each byte of a reply: its values, and the encoder's growing buffer.
	replyFactor = 3
	// readPatience is how long a client may take to read one piece. The whole reply has no limit.
	readPatience = time.Minute
)

// Holds notes that the values of a reply, which is written in parts, take some bytes until all are written.
func (q *Request) Holds(bytes int64) { q.reply = max(q.reply, bytes) }

// WriteHeader implements [http.ResponseWriter].
func (q *Request) WriteHeader(status int) {
	q.hasHeader = true
	q.ResponseWriter.WriteHeader(status)
}

// Write implements [io.Writer]. It adds to the spool, so the request's work does not wait for the client.
// Once the spool is full, it sends what that has, and all that follows.
func (q *Request) Write(data []byte) (int, error) {
	if q.work == nil || len(data) == 0 {
		return q.ResponseWriter.Write(data)
	}
	if !q.hasHeader {
		q.WriteHeader(http.StatusOK)
	}
	q.reserveReply(replyFactor * int64(len(data)))
	if q.spool != nil && q.spool.add(data) {
		return len(data), nil
	}
	if err := q.emptySpool(); err != nil {
		return 0, err
	}
	return toClient{q}.Write(data)
}

// reserveReply raises the reservation for a reply that is larger than was expected.
func (q *Request) reserveReply(bytes int64) {
	q.reply = max(q.reply, bytes)
	if q.reply > q.work.bytes+piece {
		larger := q.budget.poolFor(q.reply).claim(q.who, q.reply, q)
		larger.force()
		q.work.release()
		q.work = larger
	}
}

// Send returns the memory of the request's work, and then sends the reply at the client's pace.
// It follows a handler that has returned, and aborts the connection if it cannot read the spool.
func (q *Request) Send() {
	q.endWork()
	if q.emptySpool() != nil && !q.Lost {
		panic(http.ErrAbortHandler) // so that a part is not taken for the whole
	}
}

func (q *Request) emptySpool() error {
	s := q.spool
	if s == nil {
		return nil
	}
	q.spool = nil
	defer s.close()
	return s.writeTo(toClient{q})
}

// toClient writes to the connection of a request.
type toClient struct{ q *Request }

func (c toClient) Write(data []byte) (written int, _ error) {
	q := c.q
	defer q.awaitClient(nil)
	setDeadline := http.NewResponseController(q.ResponseWriter).SetWriteDeadline
	for part := range slices.Chunk(data, piece) {
		_ = setDeadline(time.Now().Add(readPatience)) // every real connection has deadlines
		q.awaitClient(setDeadline)
		n, err := q.ResponseWriter.Write(part)
		written += n
		if err != nil {
			q.Lost = true
			return written, err
		}
	}
	return written, nil
}
