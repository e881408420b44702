// Package legacytls configures the TLS clients of checks, which must also reach old devices.
package legacytls

import "crypto/tls"

// Config returns a client's configuration. An insecure one verifies nothing, and accepts
// every protocol version and cipher suite that the library has.
func Config(insecure bool) *tls.Config {
	// IIS renegotiates to ask for a client certificate.
	c := &tls.Config{InsecureSkipVerify: insecure, Renegotiation: tls.RenegotiateOnceAsClient} //nolint:gosec // where the operator says so
	if insecure {
		Allow(c)
	}
	return c
}

// Allow adds what old devices offer to a configuration.
func Allow(c *tls.Config) {
	c.MinVersion = tls.VersionTLS10
	// A post-quantum key share makes the first message too large for some devices.
	c.CurvePreferences = []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521}
	for _, s := range append(tls.CipherSuites(), tls.InsecureCipherSuites()...) {
		c.CipherSuites = append(c.CipherSuites, s.ID)
	}
}
