package checks

import (
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestStoppedDatabaseIsOneSentence(t *testing.T) {
	chain := fmt.Errorf("failed to connect: dial error: %w", &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED})
	got := sqlFailure("postgres at db1", time.Second, chain)[0]
	if !strings.HasPrefix(got.Message, "postgres at db1 refuses connections;") || got.Detail != chain.Error() {
		t.Errorf("got %+v", got)
	}
}
