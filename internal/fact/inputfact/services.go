package inputfact

import "github.com/futago/futago/internal/fact"

// The facts about checks of a host's own services.
var (
	AccountMissing = fact.Declare(fact.Kind{
		Code: "template-needs-account", Params: "template nodes",
		English: "template {template} needs an account, and these nodes have no credential for it: {nodes}", Advice: "create the account as futago template show {template} says, and repeat this with --user",
		Japanese: "テンプレート {template} にはアカウントが必要ですが、次のノードには認証情報がありません: {nodes}", JapaneseAdvice: "futago template show {template} の内容に従ってアカウントを作成し、--user を付けて再実行してください",
	})
	AccountUnused = fact.Declare(fact.Kind{
		Code: "template-takes-no-account", Params: "template",
		English:  "template {template} takes no account",
		Japanese: "テンプレート {template} はアカウントを使いません",
	})
	AccountReplaces = fact.Declare(fact.Kind{
		Code: "account-replaces", Params: "node credential",
		English:  "all checks of this database on node {node} now use the new account in place of credential {credential}",
		Japanese: "ノード {node} のこのデータベースの監視はすべて、認証情報 {credential} の代わりに新しいアカウントを使います",
	})
	PasswordShared = fact.Declare(fact.Kind{
		Code: "password-on-many-hosts", Params: "count nodes",
		English: "the agents of {count} hosts receive the same password, and root on one of them can read it: {nodes}", Advice: "give each host an account of its own",
		Japanese: "{count} 台のホストのエージェントが同じパスワードを受け取り、どのホストの root もそれを読めます: {nodes}", JapaneseAdvice: "ホストごとに別のアカウントを使ってください",
	})
	NotOffered = fact.Declare(fact.Kind{
		Code: "not-offered", Params: "node template",
		English: "the agent of node {node} has found nothing for template {template}", Advice: "see futago monitor offers {node}",
		Japanese: "ノード {node} のエージェントは、テンプレート {template} の対象を見つけていません", JapaneseAdvice: "futago monitor offers {node} を参照してください",
	})
	CannotSurvey = fact.Declare(fact.Kind{
		Code: "cannot-survey", Params: "node",
		English: "node {node} has no connected agent that can list its services", Advice: "that needs the Linux agent of 0.7.0 or later",
		Japanese: "ノード {node} には、サービスを一覧できる接続中のエージェントがありません", JapaneseAdvice: "0.7.0 以降の Linux 用エージェントが必要です",
	})
	PortCheckBlocks = fact.Declare(fact.Kind{
		Code:    "port-check-blocks",
		English: "MariaDB and MySQL block a host whose connections keep ending before the sign-in, as those of this check do", Advice: "remove send, tls and starttls, or use a check of type sql with an account",
		Japanese: "このチェックのようにサインイン前に切断する接続が続くと、MariaDB と MySQL はそのホストをブロックします", JapaneseAdvice: "send、tls、starttls を外すか、アカウントを使う sql チェックにしてください",
	})
	RuleReplacesAlert = fact.Declare(fact.Kind{
		Code: "rule-replaces-alert", Params: "name",
		English: "its field alert has no effect, because a rule is also named {name}", Advice: "rename or remove that rule",
		Japanese: "{name} という名前のルールがあるため、alert の設定は使われません", JapaneseAdvice: "そのルールの名前を変えるか、削除してください",
	})
)
