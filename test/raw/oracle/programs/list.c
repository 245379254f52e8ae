//  zlist with string constants, copied strings and free functions.

static int
s_by_length (void *first, void *second)
{
    return (int) strlen (first) - (int) strlen (second);
}

static void
s_free_word (void *word)
{
    printf ("free %s\n", (char *) word);
    free (word);
}

static void
s_print_list (zlist_t *list)
{
    for (char *word = zlist_first (list); word; word = zlist_next (list))
        printf ("%s ", word);
    printf ("(%d)\n", (int) zlist_size (list));
}

static void
list (void)
{
    zlist_t *words = zlist_new ();
    zlist_append (words, "three");
    zlist_append (words, "eleven");
    zlist_push (words, "six");
    zlist_push (words, "removed");
    zlist_remove (words, "removed");
    printf ("exists %d %d\n", zlist_exists (words, "six"), zlist_exists (words, "ten"));
    zlist_sort (words, (zlist_compare_fn *) strcmp);
    s_print_list (words);
    zlist_comparefn (words, s_by_length);
    zlist_t *copy = zlist_dup (words);
    zlist_destroy (&words);
    zlist_sort (copy, NULL);
    zlist_append (copy, strdup ("four"));
    zlist_freefn (copy, zlist_tail (copy), s_free_word, 1);
    s_print_list (copy);
    zlist_t *owner = zlist_new ();
    zlist_autofree (owner);
    zlist_append (owner, "copied");
    s_free_word (zlist_pop (owner));
    zlist_destroy (&owner);
    zlist_destroy (&copy);
    printf ("copy of NULL %d\n", zlist_dup (copy) == NULL);
}
