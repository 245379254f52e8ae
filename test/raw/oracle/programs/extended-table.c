//  zhashx with its own hash function, and the lists and tables that inherit its callbacks.

static size_t
s_hash_length (const void *key)
{
    return strlen (key);
}

static void
s_destroy_text (void **item)
{
    printf ("destroy %s\n", (char *) *item);
    zstr_free ((char **) item);
}

static void
extended_table (void)
{
    zhashx_t *table = zhashx_new ();
    zhashx_set_key_hasher (table, s_hash_length);
    zhashx_set_key_comparator (table, (zhashx_comparator_fn *) strcmp);
    zhashx_set_duplicator (table, (zhashx_duplicator_fn *) strdup);
    zhashx_set_destructor (table, s_destroy_text);
    zhashx_insert (table, "one", "1");
    zhashx_insert (table, "two", "2");
    zhashx_insert (table, "three", "3");
    zhashx_update (table, "two", "II");
    printf ("renamed %d\n", zhashx_rename (table, "one", "first"));
    zhashx_t *copy = zhashx_dup (table);
    zlistx_t *values = zhashx_values (table);
    zhashx_destroy (&table);
    printf ("first is %s\n", (char *) zhashx_lookup (copy, "first"));
    zlistx_add_end (values, "added");
    zlistx_destroy (&values);
    zhashx_destroy (&copy);
}
