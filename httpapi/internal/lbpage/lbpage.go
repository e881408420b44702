// Package lbpage lets the API obtain the console's load balancer page without exporting it.
package lbpage

import (
	"context"
	"net/http"

	"github.com/futago/futago/internal/lb"
)

// Source returns the virtual services that a pattern selects.
type Source func(ctx context.Context, pattern string) ([]lb.Service, error)

// New returns the page's handler.
type New func(Source) http.HandlerFunc
