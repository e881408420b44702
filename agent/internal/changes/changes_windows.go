package changes

import (
	"context"
	"errors"
	"time"
)

// subscription is empty, because no source has notifications on Windows.
type subscription struct{}

func (*subscription) wait(context.Context, time.Duration) {}
func (*subscription) close()                              {}

func unsupported(*subscription) error { return errors.ErrUnsupported }

// File changes when a file is written, replaced or removed.
func File(string) Source { return unsupported }

// Directory changes when a directory gains an entry.
func Directory(string) Source { return unsupported }

// Host changes with the host's name or addresses, and when its clock is set.
func Host() Source { return unsupported }
