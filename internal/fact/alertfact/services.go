package alertfact

import "github.com/futago/futago/internal/fact"

// What checks say about databases.
var (
	ReportedByMonitor = fact.Declare(fact.Kind{
		Code: "reported-by-monitor", Params: "monitor",
		English:  "it cannot sign in to the service; monitor {monitor} reports why",
		Japanese: "サービスに接続できません。原因は監視 {monitor} が報告します",
	})
	SignInRejected = fact.Declare(fact.Kind{
		Code: "sign-in-rejected", Params: "server user reason",
		English: "{server} rejects the account {user}[: {reason}]", Advice: "create it or correct the node's credential, then test the monitor",
		Japanese: "{server} がアカウント {user} を拒否します[: {reason}]", JapaneseAdvice: "アカウントを作成するかノードの認証情報を修正し、監視をテストしてください",
	})
	AccountRefused = fact.Declare(fact.Kind{
		Code: "account-refused", Params: "server user reason",
		English: "{server} runs, but refuses the account {user}: {reason}", Advice: "admit that account again, or raise its own limit",
		Japanese: "{server} は稼働していますが、アカウント {user} を拒否します: {reason}", JapaneseAdvice: "そのアカウントの接続を再び許可するか、アカウントの上限を引き上げてください",
	})
	NeedsHBALine = fact.Declare(fact.Kind{
		Code: "needs-pg-hba-line", Params: "line",
		English:  "to sign in with a password, it needs this line above the others in pg_hba.conf, and a reload: {line}",
		Japanese: "パスワードで接続するには、pg_hba.conf の先頭に次の行を追加して再読み込みする必要があります: {line}",
	})
	PasswordNeeded = fact.Declare(fact.Kind{
		Code: "password-needed", Params: "server",
		English: "{server} needs a password", Advice: "enter it in the node's template, or give the node a credential",
		Japanese: "{server} にはパスワードが必要です", JapaneseAdvice: "ノードのテンプレートに入力するか、ノードに認証情報を設定してください",
	})
	ClientRefused = fact.Declare(fact.Kind{
		Code: "client-refused", Params: "server reply",
		English:  "{server} refuses the client: {reply}",
		Japanese: "{server} が接続を拒否します: {reply}",
	})
	OnlyOnLocalhost = fact.Declare(fact.Kind{
		Code: "listens-only-on-localhost", Params: "program port",
		English: "{program} listens on port {port} only on localhost", Advice: "have the node's agent check it, with via: _agent",
		Japanese: "{program} はポート {port} を localhost でのみ待ち受けています", JapaneseAdvice: "via: _agent を指定し、ノードのエージェントから監視してください",
	})
	ColumnDiffers = fact.Declare(fact.Kind{
		Code: "column-differs", Params: "column value",
		English:  "{column} is {value}",
		Japanese: "{column} が {value} です",
	})
	ReplicaError = fact.Declare(fact.Kind{
		Code: "replica-error", Params: "number error",
		English:  "the server reports error {number}[: {error}]",
		Japanese: "サーバーはエラー {number} を報告しています[: {error}]",
	})
	ReplicaPaused = fact.Declare(fact.Kind{
		Code: "replica-paused", Params: "since",
		English:  "the replica's SQL thread has been stopped without an error since {since}, as by a dump or an operator",
		Japanese: "レプリカの SQL スレッドは、ダンプや操作などにより {since} からエラーなしで停止しています",
	})
	ReplicaResumed = fact.Declare(fact.Kind{
		Code: "replica-resumed", Params: "since until",
		English:  "the replica's SQL thread was stopped from {since} to {until}",
		Japanese: "レプリカの SQL スレッドは {since} から {until} まで停止していました",
	})
	RedisRefusesWrites = fact.Declare(fact.Kind{
		Code: "redis-refuses-writes", Params: "policy",
		English:  "the server refuses writes, because it has reached maxmemory and the policy {policy} frees too little",
		Japanese: "maxmemory に達し、ポリシー {policy} では十分に解放できないため、サーバーは書き込みを拒否しています",
	})
	RedisLacksReplicas = fact.Declare(fact.Kind{
		Code:           "redis-lacks-replicas",
		English:        "the server refuses writes, because it has fewer replicas than min-replicas-to-write",
		Advice:         "check its replicas",
		Japanese:       "レプリカの数が min-replicas-to-write に満たないため、サーバーは書き込みを拒否しています",
		JapaneseAdvice: "レプリカを確認してください",
	})
	RedisAcceptsWrites = fact.Declare(fact.Kind{
		Code:     "redis-has-memory",
		English:  "the server refuses no writes for lack of memory",
		Japanese: "メモリー不足による書き込みの拒否はありません",
	})
	RedisLoading = fact.Declare(fact.Kind{
		Code: "redis-is-loading", Params: "server",
		English:  "{server} is still loading its data",
		Japanese: "{server} はまだデータを読み込んでいます",
	})
	RedisSaveFailed = fact.Declare(fact.Kind{
		Code:     "redis-save-failed",
		English:  "the last attempt to save the data to disk has failed",
		Japanese: "直前のディスクへのデータ保存に失敗しました",
	})
	RedisSaves = fact.Declare(fact.Kind{
		Code:     "redis-saves",
		English:  "the last save has not failed",
		Japanese: "直前の保存は失敗していません",
	})
	RedisClusterDown = fact.Declare(fact.Kind{
		Code: "redis-cluster-down", Params: "state slots",
		English:  "the cluster refuses commands: its state is {state}, and {slots} of its slots are not served",
		Japanese: "クラスターがコマンドを拒否しています。状態は {state} で、{slots} 個のスロットが処理されていません",
	})
	RedisClusterUnread = fact.Declare(fact.Kind{
		Code:     "redis-cluster-unread",
		English:  "the server refuses CLUSTER INFO; give the account +cluster|info",
		Japanese: "サーバーが CLUSTER INFO を拒否しています。アカウントに +cluster|info を付与してください",
	})
	RedisClusterServes = fact.Declare(fact.Kind{
		Code:     "redis-cluster-serves",
		English:  "the cluster serves all slots",
		Japanese: "クラスターはすべてのスロットを処理しています",
	})
	RedisMasterLost = fact.Declare(fact.Kind{
		Code: "redis-master-lost", Params: "master",
		English:  "the replica has lost its master {master}",
		Japanese: "レプリカとマスター {master} の接続が切れています",
	})
	RedisSynchronising = fact.Declare(fact.Kind{
		Code: "redis-synchronising", Params: "master",
		English:  "the replica is copying all data from its master {master}",
		Japanese: "レプリカはマスター {master} から全データをコピーしています",
	})
	RedisReplicates = fact.Declare(fact.Kind{
		Code: "redis-replicates", Params: "master",
		English:  "the replica is connected to its master {master}",
		Japanese: "レプリカはマスター {master} に接続しています",
	})
)

// What checks say about containers.
var (
	ContainerRuns = fact.Declare(fact.Kind{
		Code: "container-runs", Params: "container",
		English:  "container {container} is running",
		Japanese: "コンテナー {container} は動作しています",
	})
	ContainerUnhealthy = fact.Declare(fact.Kind{
		Code: "container-unhealthy", Params: "container",
		English:  "container {container} fails its health check",
		Japanese: "コンテナー {container} のヘルスチェックが失敗しています",
	})
	ContainerRestarting = fact.Declare(fact.Kind{
		Code: "container-keeps-restarting", Params: "container",
		English:  "container {container} keeps restarting",
		Japanese: "コンテナー {container} が再起動を繰り返しています",
	})
	ContainerExited = fact.Declare(fact.Kind{
		Code: "container-exited", Params: "container how",
		English:  "container {container} has failed: {how}",
		Japanese: "コンテナー {container} が異常終了しました: {how}",
	})
	ContainerStoppedUnhealthy = fact.Declare(fact.Kind{
		Code: "container-stopped-unhealthy", Params: "container",
		English:  "container {container} failed its health check, and was stopped",
		Japanese: "コンテナー {container} はヘルスチェックに失敗し、停止されました",
	})
	ContainerCannotStart = fact.Declare(fact.Kind{
		Code: "container-cannot-start", Params: "container error",
		English:  "container {container} cannot start: {error}",
		Japanese: "コンテナー {container} を起動できません: {error}",
	})
	ContainerLeftDown = fact.Declare(fact.Kind{
		Code: "container-left-down", Params: "container",
		English:  "container {container} has been down since Docker restarted",
		Japanese: "コンテナー {container} は Docker の再起動後、停止したままです",
	})
	ContainerDown = fact.Declare(fact.Kind{
		Code: "container-down", Params: "container",
		English:  "container {container} is down, and the cause is unknown",
		Japanese: "コンテナー {container} は停止しています。原因は不明です",
	})
	ContainerPaused = fact.Declare(fact.Kind{
		Code: "container-paused", Params: "container",
		English:  "container {container} is paused",
		Japanese: "コンテナー {container} は一時停止しています",
	})
	NoContainerRuntime = fact.Declare(fact.Kind{
		Code:    "no-container-runtime",
		English: "this host has no socket of Docker or Podman", Advice: "for Podman, run systemctl enable --now podman.socket",
		Japanese: "このホストには Docker や Podman のソケットがありません", JapaneseAdvice: "Podman では systemctl enable --now podman.socket を実行してください",
	})
)
