package checks

import (
	"testing"

	"github.com/futago/futago/internal/monitoring/checks/sqldrivers"
)

func init() { QuerySQL = sqldrivers.Query }

func TestSQL_WithoutDrivers(t *testing.T) {
	QuerySQL = nil
	defer func() { QuerySQL = sqldrivers.Query }()
	expect(t, `^unknown .*install the full futago`, "sql: {driver: postgres, user: u}")
}
