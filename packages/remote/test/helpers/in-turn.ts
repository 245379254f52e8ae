// Runs examples one after the other. Usage: `in-turn.ts NAME…`.
for (const name of process.argv.slice(2)) await import(`../../examples/${name}.ts`)
