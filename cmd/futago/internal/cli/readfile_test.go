package cli

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestOversizedFilesAreRejected(t *testing.T) {
	_, units := ReadObjectFiles[futago.JobUnit](&Env{}, []string{"/dev/zero"}, nil)
	_, other := ReadFile("/dev/zero")
	for _, err := range []error{units, other} {
		if futago.CodeOf(err) != futago.CodeInvalid || !strings.Contains(err.Error(), "limit of 8 MiB") {
			t.Errorf("got %v", err)
		}
	}
}
