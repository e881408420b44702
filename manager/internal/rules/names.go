package rules

import (
	"context"
	"sync"

	"github.com/futago/futago/internal/mib"
	"github.com/futago/futago/manager/internal/task"
)

// Names caches the table of the stored MIBs. The zero value is ready for use.
type Names struct {
	mu    sync.Mutex
	stamp task.ConfigStamp
	table *mib.Table
}

// Table returns the current table.
func (n *Names) Table(ctx context.Context, replica *task.Replica) (*mib.Table, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if stamp := replica.ConfigStamp(); stamp != n.stamp {
		table, err := mib.Load(ctx, replica.Records())
		if err != nil {
			return nil, err
		}
		n.stamp, n.table = stamp, table
	}
	return n.table, nil
}
