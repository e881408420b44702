package member

import (
	"errors"
)

// otherClusterError marks the refusal of another cluster's certificate.
type otherClusterError struct{ error }

func (e otherClusterError) Unwrap() error { return e.error }

// IsOtherCluster reports whether a connection has failed because the peer belongs to another cluster.
func IsOtherCluster(err error) bool { return errors.As(err, new(otherClusterError)) }
