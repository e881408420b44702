package monitoring

import "cmp"

var _ = declare(Type{
	Name:     "redis",
	Metrics:  []string{"latency_ms", "used_percent", "memory_bytes", "clients"},
	validate: func(c *Check) error { return c.Redis.validate() },
	signIn:   func(c *Check) signIn { return c.Redis.signIn() },
	setLogin: func(c *Check, l Login) {
		c.Redis = new(*c.Redis)
		c.Redis.Login = l
	},
	secretsGoTo:  func(c *Check) []string { return []string{c.Redis.Host} },
	optional:     everyMetric,
	metricAdvice: map[string]string{"used_percent": "redis-memory"},
	chooseAdvice: func(_ *Monitor, p Problem) string {
		if p.Key == "" {
			return "database-down"
		}
		return "redis-" + p.Key
	},
})

// Redis reads the state of Redis or Valkey.
type Redis struct {
	Endpoint
	Socket string `json:"socket,omitempty" vars:"text" doc:"With via: _agent, the path of a Unix socket to use instead of the port."`
	Login
	TLS bool `json:"tls,omitempty"`
	Trust
}

const redisPort = 6379

// The items of a Redis check, besides the server itself.
const (
	RedisSaveKey    = "save"
	RedisMasterKey  = "master"
	RedisWritesKey  = "writes"
	RedisClusterKey = "cluster"
)

func (r *Redis) validate() error {
	return cmp.Or(validateSocket(r.Socket, r.Host, r.TLS), require(r.User == "" || r.Password != "", "password: is required with user"),
		require(r.TLS || r.Trust == Trust{}, "tls: must be true for ca and insecure"), r.Trust.validate())
}

func (r *Redis) signIn() signIn {
	return signIn{
		driver: RedisAccount, server: r.withDefault(redisPort), socket: r.Socket, tls: r.TLS,
		login: r.Login, lacksLogin: r.Password == "",
	}
}
