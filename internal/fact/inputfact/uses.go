package inputfact

import "github.com/futago/futago/internal/fact"

// The facts about what a template's use touches, and what its removal leaves.
var (
	ScopeIsOwn = fact.Declare(fact.Kind{
		Code: "scope-is-own", Params: "template nodes",
		English:        "scope {template} is your own and stays as it is, so these nodes get their own monitors: {nodes}",
		Advice:         "to check the whole scope and let nodes join it, run futago monitor add {template} {template}",
		Japanese:       "スコープ {template} はサイト独自のものなので変更されず、次のノードには専用の監視が作成されます: {nodes}",
		JapaneseAdvice: "スコープ全体をチェックし、ノードを参加させるには futago monitor add {template} {template} を実行してください",
	})
	ScopeExtended = fact.Declare(fact.Kind{
		Code: "scope-extended", Params: "nodes scope users",
		English:  "this adds {nodes} to scope {scope}, and so extends {users}",
		Japanese: "{nodes} がスコープ {scope} に追加されるため、{users} の対象が広がります",
	})
	NodeExempted = fact.Declare(fact.Kind{
		Code: "node-exempted", Params: "monitor node copy",
		English:        "monitor {monitor} is disabled for node {node}, whose copy {copy} checks another target",
		Advice:         "to check both, run futago monitor edit {monitor} and remove that override; if only the copy is meant, add replaces: true to the copy's from",
		Japanese:       "監視 {monitor} はノード {node} で無効ですが、そのコピー {copy} は別の対象をチェックしています",
		JapaneseAdvice: "両方をチェックするには futago monitor edit {monitor} でそのオーバーライドを削除してください。コピーだけでよい場合は、コピーの from に replaces: true を追加してください",
	})
	MemberReturns = fact.Declare(fact.Kind{
		Code: "template-monitor-returns", Params: "monitor template name",
		English:  "monitor {monitor} belongs to template {template} again, and replaces {name}",
		Japanese: "監視 {monitor} は再びテンプレート {template} の監視になり、{name} を置き換えます",
	})
	MemberRepeated = fact.Declare(fact.Kind{
		Code: "template-monitor-repeated", Params: "monitor on name",
		English:        "monitor {monitor} checks {on} again, and so does {name}",
		Advice:         "remove one of them",
		Japanese:       "監視 {monitor} は再び {on} をチェックしますが、{name} も同じ対象をチェックしています",
		JapaneseAdvice: "どちらかを削除してください",
	})
	TemplateExceptionsEnd = fact.Declare(fact.Kind{
		Code: "template-exceptions-end", Params: "template targets",
		English:  "the overrides and pauses of {targets} end with template {template}",
		Japanese: "{targets} のオーバーライドと一時停止は、テンプレート {template} とともに終了します",
	})
	UseNameInvalid = fact.Declare(fact.Kind{
		Code: "use-name-invalid", Params: "name limit",
		English:  "use: {name} is not a valid name of at most {limit} characters",
		Japanese: "use: {name} は {limit} 文字以内の有効な名前ではありません",
	})
	UseNeedsNode = fact.Declare(fact.Kind{
		Code:    "use-needs-node",
		English: "a named use is for one service of a node, not for a scope", Advice: "name the nodes",
		Japanese: "名前付きの適用はノードの 1 つのサービスに対するもので、スコープには使えません", JapaneseAdvice: "ノードを指定してください",
	})
	UseHasVariable = fact.Declare(fact.Kind{
		Code: "use-has-variable", Params: "template variable",
		English: "template {template} takes {variable} from the node, so a node can use it only once", Advice: "add another node",
		Japanese: "テンプレート {template} は {variable} をノードから取得するため、1 つのノードには 1 回しか適用できません", JapaneseAdvice: "別のノードを追加してください",
	})
	MembersNotOffered = fact.Declare(fact.Kind{
		Code: "members-not-offered", Params: "template nodes",
		English: "no agent has found a service for template {template} on these nodes, so they get no values of their own: {nodes}", Advice: "see futago monitor offers NODE",
		Japanese: "次のノードではテンプレート {template} の対象が見つからないため、個別の値は設定されません: {nodes}", JapaneseAdvice: "futago monitor offers NODE を参照してください",
	})
	CredentialLeft = fact.Declare(fact.Kind{
		Code: "credential-left", Params: "credentials command",
		English: "nothing else uses these credentials, which stay: {credentials}", Advice: "run {command} to remove them",
		Japanese: "次の認証情報は残りますが、ほかでは使われていません: {credentials}", JapaneseAdvice: "削除するには {command} を実行してください",
	})
	NodeReturns = fact.Declare(fact.Kind{
		Code: "node-returns", Params: "nodes agent",
		English:        "a registration rule adds these nodes again while their agents run: {nodes}",
		Advice:         "revoke each agent, as with futago agents remove {agent}, and run futago agent uninstall on its host",
		Japanese:       "エージェントが動作している間は、登録ルールによって次のノードが再び追加されます: {nodes}",
		JapaneseAdvice: "futago agents remove {agent} のように各エージェントを失効させ、そのホストで futago agent uninstall を実行してください",
	})
)
