// Finds the places in a test file that need Linux, but would also run on other systems.

import ts from 'typescript'

/** Matches the paths, programs and names that exist only on Linux. Comments are not searched. */
const LINUX_ONLY = /(?<![\w.])\/proc\b|\/dev\/full|\b(unshare|prlimit|limitMemory)\b|LD_PRELOAD|['"]lo['"]/
const LINUX_BLOCK = /^(itOnLinux|describeOnLinux|describeNetwork)$/
/** A statement after which the rest of a block runs only on Linux. */
const LINUX_STATEMENT = /^(skipUnlessLinux\(|if \(!isLinux\b[^\n]*\) return\b|before\(.*\bskipUnlessLinux\()/s
const LINUX_CONDITION = /(?<!!)\bisLinux\b/

/** Returns the numbers of the lines whose use of Linux is not guarded by test/helpers/linux.ts. */
export function findUnguardedLines(text: string): number[] {
  if (!LINUX_ONLY.test(text)) return []
  const file = ts.createSourceFile('test.ts', text, ts.ScriptTarget.Latest, true)
  const tokens = listTokens(file)
  return tokens
    .filter((token) => !ts.isRegularExpressionLiteral(token) && LINUX_ONLY.test(token.getText()))
    .filter((token) => !isGuarded(token, tokens, new Map()))
    .map((token) => file.getLineAndCharacterOfPosition(token.getStart()).line + 1)
}

function listTokens(node: ts.Node, tokens: ts.Node[] = []): ts.Node[] {
  if (ts.isToken(node)) tokens.push(node)
  node.forEachChild((child) => void listTokens(child, tokens))
  return tokens
}

/** `visited` records for each declaration whether all its uses are guarded. */
function isGuarded(node: ts.Node, tokens: ts.Node[], visited: Map<ts.Node, boolean>): boolean {
  const { parent } = node
  if (ts.isSourceFile(node)) return false
  if (guards(parent, node)) return true
  const name = findDeclaredName(node)
  if (name && !visited.has(node)) {
    const uses = tokens.filter((each) => each !== name && ts.isIdentifier(each) && each.text === name.text)
    // The declaration may refer to itself
    visited.set(node, false)
    visited.set(node, uses.length > 0 && uses.every((use) => isGuarded(use, tokens, visited)))
  }
  return visited.get(node) || isGuarded(parent, tokens, visited)
}

function guards(parent: ts.Node, child: ts.Node): boolean {
  if (ts.isCallExpression(parent)) return LINUX_BLOCK.test(parent.expression.getText())
  if (ts.isIfStatement(parent))
    return child === parent.thenStatement && LINUX_CONDITION.test(parent.expression.getText())
  if (ts.isConditionalExpression(parent))
    return child === parent.whenTrue && LINUX_CONDITION.test(parent.condition.getText())
  if (ts.isBinaryExpression(parent) && parent.operatorToken.kind === ts.SyntaxKind.AmpersandAmpersandToken)
    return child === parent.right && LINUX_CONDITION.test(parent.left.getText())
  if (!ts.isBlock(parent)) return false
  return parent.statements.some((each) => each.pos < child.pos && LINUX_STATEMENT.test(each.getText()))
}

/**
 * If a node declares a function or a string, returns the declared name. Such a declaration runs nothing, so
 * only the uses of the name need a guard.
 */
function findDeclaredName(node: ts.Node): ts.Identifier | undefined {
  if (ts.isFunctionDeclaration(node)) return node.name
  if (!ts.isVariableDeclaration(node) || !ts.isIdentifier(node.name) || !node.initializer) return undefined
  const kinds = [ts.isArrowFunction, ts.isStringLiteral, ts.isTemplateLiteral]
  const { initializer } = node
  return kinds.some((isKind) => isKind(initializer)) ? node.name : undefined
}
