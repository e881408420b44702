package budget

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/futago/futago/httpapi/internal/slots"
	"github.com/futago/futago/internal/futago"
)

const (
	// A client is stalled if it takes longer than stall to send or read one piece.
	piece = 32 << 10
	stall = 2 * time.Second
)

// Request is the response writer of one request, and has its reservations.
type Request struct {
	http.ResponseWriter
	// Lost says that the client has not taken the whole reply.
	Lost bool

	budget *Budget
	who    slots.Caller

	route      string
	body, work *claim
	// reserved is the work's first claim, and more what its queries need beyond that.
	reserved claim
	more     *claim
	// reply is the memory of the largest write.
	reply int64
	// spool has the reply so far. It is nil once the reply goes straight to the client.
	spool     *spool
	hasHeader bool
	// received says that the whole body is in memory.
	received bool

	mu sync.Mutex // guards the rest
	// since is when the current wait for the client began.
	since time.Time
	// interrupt sets the deadline of that wait. It is nil while there is none.
	interrupt func(time.Time) error
}

// Open begins a request, which has reserved nothing yet. Call [Request.Send] after its handler, and close it in any case.
func (b *Budget) Open(w http.ResponseWriter, who slots.Caller) *Request {
	return &Request{ResponseWriter: w, budget: b, who: who}
}

// Close returns all that the request has, and drops a reply that was not sent.
func (q *Request) Close() {
	q.endWork()
	q.spool.close()
}

// endWork returns the memory of the request's body and work.
func (q *Request) endWork() {
	if q.work != nil {
		q.budget.noteReply(q.route, q.reply)
	}
	q.work.release()
	q.more.release()
	q.body.release()
	q.work, q.body = nil, nil
}

// Need is what a route reserves.
type Need struct {
	// Route names the requests whose replies are alike.
	Route string
	// Bytes is the memory for the work, without that for the body.
	Bytes int64
	// Essential requests have a share that no others can use.
	Essential bool
	// Agent selects the agents' share for the body. Their number is limited, so they wait for as long as it takes.
	Agent bool
	// MaxBody is the route's limit, or 0 if it takes no body. BodyTimeout is the time to send it.
	MaxBody     int64
	BodyTimeout time.Duration
}

// Receive reads a request's body into memory, and gives the request a body that repeats it. If the
// body is too long or cut off, Receive returns nil, and the route finds that out when it reads.
func (q *Request) Receive(r *http.Request, need Need) ([]byte, error) {
	if need.MaxBody == 0 || r.ContentLength == 0 {
		return nil, nil
	}
	size := need.MaxBody + 1
	if r.ContentLength > 0 {
		size = min(size, r.ContentLength)
	}
	if err := q.reserveBody(r.Context(), need, size); err != nil {
		return nil, err
	}
	_ = q.SetReadDeadline(time.Now().Add(need.BodyTimeout)) // every real connection has deadlines
	var body bytes.Buffer
	if r.ContentLength > 0 {
		body.Grow(int(size) + bytes.MinRead)
	}
	err := q.readPieces(&body, io.LimitReader(r.Body, need.MaxBody+1))
	tooLong := int64(body.Len()) > need.MaxBody
	rest := io.Reader(failingReader{err})
	if tooLong { // a standby forwards all of it
		rest = r.Body
	}
	r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body.Bytes()), rest))
	if tooLong || !errors.Is(err, io.EOF) {
		return nil, nil
	}
	_ = q.SetReadDeadline(time.Time{})
	q.received = true
	return body.Bytes(), nil
}

func (q *Request) reserveBody(ctx context.Context, need Need, size int64) error {
	switch {
	case need.Agent:
		q.body = q.budget.agents.claim(q.who, size, q)
		return q.body.await(ctx)
	case need.Essential:
		q.body = q.budget.essential.claim(q.who, size, q)
	default:
		q.body = q.budget.bodies.claim(q.who, size, q)
	}
	return q.body.take(ctx, q.who)
}

// readPieces copies until an error, which is [io.EOF] at the end.
func (q *Request) readPieces(to *bytes.Buffer, from io.Reader) error {
	defer q.awaitClient(nil)
	interrupt := http.NewResponseController(q.ResponseWriter).SetReadDeadline
	for {
		q.awaitClient(interrupt)
		if _, err := io.CopyN(to, from, piece); err != nil {
			return err
		}
	}
}

type failingReader struct{ err error }

func (f failingReader) Read([]byte) (int, error) { return 0, f.err }

// CheckFile refuses a file whose parser needs more memory than the manager can ever spare.
func (q *Request) CheckFile(memory int64) error {
	if memory <= q.budget.maxFile {
		return nil
	}
	refusal := futago.Errorf(futago.CodeInvalid, "reading the file may take %d MiB of memory, and this manager allows %d MiB", memory>>20+1, q.budget.maxFile>>20)
	return refusal.WithAction("split it")
}

// Reserve takes the memory for the request's work, and for a reply like the route's recent ones.
func (q *Request) Reserve(ctx context.Context, need Need) error {
	bytes := max(need.Bytes, q.budget.expectedReply(need.Route))
	from := q.budget.poolFor(bytes)
	if need.Essential && need.Bytes <= q.budget.essential.limit/8 {
		from, bytes = q.budget.essential, need.Bytes
	}
	work := from.claim(q.who, bytes, q)
	if err := work.take(ctx, q.who); err != nil {
		return err
	}
	q.route, q.work, q.reserved = need.Route, work, *work
	q.more = q.budget.large.claim(q.who, 0, q)
	q.spool = q.budget.newSpool(q.who)
	return nil
}

// Grow raises the memory of the request's work to a total, and reports whether that was free. It does not
// wait, because requests that grow would wait for each other. Queries may call it concurrently.
func (q *Request) Grow(total int64) bool {
	if q.more == nil {
		return true
	}
	if q.reserved.pool == q.more.pool {
		total = min(total, q.more.pool.largest())
	}
	if q.more.raise(min(total-q.reserved.bytes, q.more.pool.largest())) {
		return true
	}
	whole := claim{pool: q.more.pool, bytes: q.more.pool.limit}
	for _, client := range whole.obstacles() { // so that a retry finds their memory
		client.cutIfStalled()
	}
	return false
}

// SetReadDeadline serves [http.ResponseController]. It does nothing once the body has been received,
// because the deadline would then cancel the request's work.
func (q *Request) SetReadDeadline(t time.Time) error {
	if q.received {
		return nil
	}
	return http.NewResponseController(q.ResponseWriter).SetReadDeadline(t)
}

// Unwrap serves [http.ResponseController].
func (q *Request) Unwrap() http.ResponseWriter { return q.ResponseWriter }

// awaitClient notes the start of a wait for the client, or with nil its end.
func (q *Request) awaitClient(interrupt func(time.Time) error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.since, q.interrupt = time.Now(), interrupt
}

// cutIfStalled fails the read or write of a stalled client, which ends its request.
func (q *Request) cutIfStalled() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.interrupt != nil && time.Since(q.since) >= stall {
		_ = q.interrupt(q.since) // every real connection has deadlines
		q.interrupt = nil
	}
}
