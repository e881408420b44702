package monitors

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/futago/futago/internal/monitoring"
)

// relay is never used, because a Windows agent does not offer to be one.
type relay struct{}

func (*relay) setProfiles(json.RawMessage) {}

func (*relay) checker(*monitoring.Assignment, *outbox) monitoring.Checker {
	return monitoring.Constant(errors.New("only the Linux agent runs network checks"))
}

func (*relay) walk(context.Context, *monitoring.Assignment) (json.RawMessage, error) {
	return nil, errors.ErrUnsupported
}
