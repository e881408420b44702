package monitors

import (
	"github.com/futago/futago/internal/monitoring/checks"
	"github.com/futago/futago/internal/monitoring/checks/sqldrivers"
)

// The agent of a binary that contains a manager gets the drivers too.
func init() { checks.QuerySQL = sqldrivers.Query }
