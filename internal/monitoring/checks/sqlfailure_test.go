package checks

import (
	"context"
	"fmt"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	ja "github.com/futago/futago/internal/fact/japanese"
)

func TestStoppedDatabaseIsOneSentence(t *testing.T) {
	chain := fmt.Errorf("failed to connect: dial error: %w", &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED})
	got := serverFailure("postgres at db1", time.Second, chain)[0]
	if !strings.HasPrefix(got.Message, "postgres at db1 refuses connections;") || got.Detail != chain.Error() {
		t.Errorf("got %+v", got)
	}
	if !strings.HasPrefix(ja.Sentence(got.Message), "db1 の postgres が接続を拒否しました") {
		t.Errorf("in Japanese: %s", ja.Sentence(got.Message))
	}
	got = serverFailure("postgres at db1", 2674*time.Millisecond, context.DeadlineExceeded)[0]
	if !strings.HasPrefix(got.Message, "postgres at db1 did not answer within 2.7s;") {
		t.Errorf("got %+v", got)
	}
}
