// Package proxyerr names the proxy in the error of a request that went through one. Without
// that, a proxy's refusal reads like the receiver's.
package proxyerr

import (
	"fmt"
	"net/http"
)

// Wrap returns err, with the proxy's address if the client used one for the request.
func Wrap(c *http.Client, req *http.Request, err error) error {
	t, ok := c.Transport.(*http.Transport)
	if err == nil || !ok || t.Proxy == nil {
		return err
	}
	if proxy, _ := t.Proxy(req); proxy != nil {
		return fmt.Errorf("through proxy %s (NO_PROXY exempts a host): %w", proxy.Host, err)
	}
	return err
}
