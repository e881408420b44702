package http

import (
	"crypto/tls"
	"crypto/x509"
	"net/http"
	"testing"
	"time"
)

func TestSoonestToExpireCoversRedirects(t *testing.T) {
	for _, hops := range [][]int64{{3}, {3, 100}, {100, 3}, {100, 3, 0}, {0, 3, 50}} { // 0 is plain HTTP
		var res *http.Response
		for _, end := range hops {
			res = (&http.Response{Request: &http.Request{Response: res}})
			if end > 0 {
				res.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{{NotAfter: time.Unix(end, 0)}}}
			}
		}
		if got := soonestToExpire(res).PeerCertificates[0].NotAfter.Unix(); got != 3 {
			t.Errorf("%v: got %d", hops, got)
		}
	}
}
