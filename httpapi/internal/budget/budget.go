// Package budget divides a quarter of a manager's memory among its requests.
//
// A request reserves memory for its body before it is received, and then for its work and reply.
// Each purpose has its own share, so a large import cannot hold up status or a post of alerts.
// Its reply waits for the client in a spool, after that memory has been returned. A client that stops sending,
// or that stops reading what the spool cannot take, is disconnected once another request needs its memory.
package budget

import (
	"context"
	"sync"

	"github.com/futago/futago/httpapi/internal/slots"
)

// maxBudget keeps a large host from running more requests at once than its CPUs can serve.
const maxBudget = 2 << 30

// Budget is the memory of one manager's requests. It is safe for concurrent use.
type Budget struct {
	bodies    *pool // that are being received, or have been
	ordinary  *pool // the work of small requests
	large     *pool // the work of all others
	essential *pool // status, and what repairs a cluster
	agents    *pool // the bodies that agents send
	streams   *pool // the pages that live streams are reading
	// unsent and unsentOnDisk are the replies that wait for their clients.
	unsent, unsentOnDisk *pool
	disk                 Disk
	// maxFile is the memory for parsing one file. A request that needs so much runs beside no other of its size.
	maxFile int64

	mu sync.Mutex // guards replies
	// replies has what the recent replies of each route needed.
	replies map[string]int64
}

// New returns the budget of a manager with so many bytes of memory.
func New(memory int64, disk Disk) *Budget {
	part := min(memory/4, maxBudget) / 32
	return &Budget{
		bodies: newPool(5 * part), ordinary: newPool(4 * part), large: newPool(16 * part),
		essential: newPool(part), agents: newPool(2 * part), streams: newPool(3 * part),
		unsent: newPool(part), unsentOnDisk: newPool(min(memory, maxBudget)), disk: disk,
		maxFile: memory / 8 * 3,
		replies: map[string]int64{},
	}
}

// poolFor returns the share for work of a size.
func (b *Budget) poolFor(bytes int64) *pool {
	if bytes > b.ordinary.limit/8 {
		return b.large
	}
	return b.ordinary
}

// ForStream reserves memory for reading the next page of a live stream. Their number has its own
// limit, so they wait for as long as it takes.
func (b *Budget) ForStream(ctx context.Context, who slots.Caller, bytes int64) (release func(), err error) {
	c := b.streams.claim(who, bytes, nil)
	if c.try() {
		return c.release, nil
	}
	return c.release, c.await(ctx)
}

// expectedReply returns what a route's reply will probably need.
func (b *Budget) expectedReply(route string) int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.replies[route]
}

// noteReply raises a route's expectation at once, and lowers it gradually.
func (b *Budget) noteReply(route string, bytes int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.replies[route] = max(bytes, b.replies[route]/8*7)
}
