package client

import (
	"errors"
	"slices"

	"github.com/futago/futago"
)

// order lists each manager once, starting with the one that last served in another's place.
func (c *Client) order() []string {
	took, ok := c.took.Load().(string)
	if !ok {
		return c.base
	}
	return append([]string{took}, slices.DeleteFunc(slices.Clone(c.base), func(base string) bool { return base == took })...)
}

// starting reports whether a manager refused a request because it has not opened its data yet.
func starting(err error) bool {
	p, ok := errors.AsType[*problemError](err)
	return ok && p.Code == futago.CodeUnavailable && p.Detail == "this member is starting"
}
