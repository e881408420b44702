// Package compiled compiles users' patterns and certificates once for the whole process,
// however many nodes use them, and estimates what a pattern costs before it is compiled.
package compiled

import (
	"crypto/tls"
	"crypto/x509"
	"runtime"
	"sync"
	"weak"
)

// shared holds each value for as long as anything else does.
type shared[K comparable, V any] struct {
	mu     sync.Mutex // held while building, so that concurrent callers build one value
	values map[K]weak.Pointer[V]
}

func (s *shared[K, V]) get(key K, build func() (*V, error)) (*V, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if v := s.values[key].Value(); v != nil {
		return v, nil
	}
	v, err := build()
	if err != nil {
		return nil, err
	}
	if s.values == nil {
		s.values = map[K]weak.Pointer[V]{}
	}
	s.values[key] = weak.Make(v)
	runtime.AddCleanup(v, s.forget, key)
	return v, nil
}

func (s *shared[K, V]) forget(key K) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.values[key].Value() == nil {
		delete(s.values, key)
	}
}

var (
	pools shared[string, x509.CertPool]
	pairs shared[[2]string, tls.Certificate]
)

// CertPool returns the certificates of a PEM bundle. Callers must not change the pool.
func CertPool(pem string) *x509.CertPool {
	pool, _ := pools.get(pem, func() (*x509.CertPool, error) { // never fails
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM([]byte(pem))
		return pool, nil
	})
	return pool
}

// KeyPair parses a PEM certificate and its key. Callers must not change the result.
func KeyPair(cert, key string) (*tls.Certificate, error) {
	return pairs.get([2]string{cert, key}, func() (*tls.Certificate, error) {
		pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
		return &pair, err
	})
}
